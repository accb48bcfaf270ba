namespace LockActors.Client.Orleans;

/// <summary>Classifies the exceptions of grain calls as infrastructure failures or programming errors.</summary>
internal static class GrainCallErrors
{
    /// <summary>Whether the outcome of a call is unknown because the network or a silo failed.</summary>
    public static bool IsTransient(Exception error, CancellationToken cancellationToken) => error switch
    {
        OperationCanceledException => !cancellationToken.IsCancellationRequested,
        TimeoutException or OrleansException or IOException or ObjectDisposedException => true,
        InvariantViolationException => false,
        _ => error is InvalidOperationException or System.Net.Sockets.SocketException,
    };

    /// <summary>Whether the silos lack the lock grain or the services that it depends on.</summary>
    public static bool LacksGrains(Exception error) => error.GetBaseException().Message is var message
        && (message.Contains("resolve service for type 'LockActors.", StringComparison.Ordinal)
            || message.Contains("an implementation for interface", StringComparison.Ordinal));

    /// <summary>Describes why a call failed. Orleans' description of the message may list its arguments, including
    /// lease ids, so that part is removed.</summary>
    public static string CauseOf(Exception error) => LacksGrains(error)
        ? "a silo has no lock grains; call AddLockGrains() of the package LockActors.Grains on every silo"
        : $"{error.GetType().Name}: {error.Message.Split(["Request [", "OneWay [", "\n"], 2, default)[0]}"
            .TrimEnd(' ', '.', ':', '"');
}
