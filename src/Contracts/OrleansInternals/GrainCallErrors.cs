using Orleans.Serialization;

namespace LockActors.Contracts;

/// <summary>Classifies the exceptions of grain calls as infrastructure failures or programming errors.</summary>
internal static class GrainCallErrors
{
    public const string NoLockGrains =
        "no active silo hosts lock grains; the last such silo is stopping or has stopped, or you need to call "
        + "AddLockGrains() of the package LockActors.Grains on at least one silo, "
        + MixedClusterMessages.OtherSilosThatNeedGrains;

    private static readonly string[] MissingGrainTexts =
    [
        "an implementation for interface",
        "No active nodes are compatible with grain lock",
        "Unable to find an IGrainContextActivatorProvider for grain type lock",
        "resolve service for type 'LockActors.",
    ];

    /// <summary>By name, because this project does not reference the assemblies of all of them.</summary>
    private static readonly string[] TransportExceptions =
    [
        "Orleans.Runtime.SiloUnavailableException",
        "Orleans.Runtime.OrleansMessageRejectionException",
        "Orleans.Runtime.GatewayTooBusyException",
        "Orleans.Runtime.Messaging.ConnectionFailedException",
    ];

    /// <summary>Whether the outcome of a call is unknown because the network or a silo failed.</summary>
    public static bool IsTransient(Exception error, CancellationToken cancellationToken) => error switch
    {
        OperationCanceledException => !cancellationToken.IsCancellationRequested,
        TimeoutException or OrleansException or IOException or ObjectDisposedException => true,
        InvariantViolationException => false,
        _ => error is InvalidOperationException or System.Net.Sockets.SocketException || IsPlacementTimeout(error),
    };

    /// <summary>Whether an exception is one with which Orleans itself fails a call. Any other may come from the
    /// application, whose call filters may treat each caller differently, and may throw timeouts too.</summary>
    public static bool IsOutage(Exception error) => IsPlacementTimeout(error) || (error is TimeoutException
        ? error.Message.StartsWith("Response did not arrive on time", StringComparison.Ordinal)
        : TransportExceptions.Contains(error.GetType().FullName));

    /// <summary>Whether a call may have failed because a silo is down. One that sheds load has answered.</summary>
    public static bool IsSilence(Exception error) => IsOutage(error) && error is not GatewayTooBusyException;

    /// <summary>Whether no silo hosts lock grains. Orleans reports that only in the text of its exceptions, which
    /// depends on whether any silo references the package, and on the silos' release.</summary>
    public static bool LacksGrains(Exception error) => error.GetBaseException().Message is var message
        && Array.Exists(MissingGrainTexts, text => message.Contains(text, StringComparison.Ordinal));

    /// <summary>Describes why a call failed. Orleans' description of the message may list its arguments, including
    /// lease ids, so that part is removed.</summary>
    public static string CauseOf(Exception error) => LacksGrains(error)
        ? NoLockGrains
        : $"{error.GetType().Name}: {error.Message.Split(["Request [", "OneWay [", "\n"], 2, default)[0]}"
            .TrimEnd(' ', '.', ':', '"');

    /// <summary>Whether the grain directory has not answered. A gateway cannot serialize that exception, and reports
    /// its own failure instead.</summary>
    private static bool IsPlacementTimeout(Exception error) => error switch
    {
        TimeoutException => error.Message.StartsWith("Grain placement operation timed out", StringComparison.Ordinal),
        CodecNotFoundException => error.Message.Contains("TimeoutRejectedException", StringComparison.Ordinal),
        _ => false,
    };
}
