namespace LockActors.Client.Orleans;

/// <summary>Tells the failures of networks and silos from those of programs.</summary>
internal static class Failures
{
    /// <summary>Whether the outcome of a call is unknown because something between here and the grain failed.</summary>
    public static bool IsOperating(Exception error, CancellationToken cancellationToken) => error switch
    {
        OperationCanceledException => !cancellationToken.IsCancellationRequested,
        TimeoutException or OrleansException or IOException or ObjectDisposedException => true,
        InvariantViolationException => false,
        _ => error is InvalidOperationException or System.Net.Sockets.SocketException,
    };

    /// <summary>Whether silos do not know the lock grain, or lack the services that it is made of.</summary>
    public static bool LacksGrains(Exception error) => error.GetBaseException().Message is var message
        && (message.Contains("resolve service for type 'LockActors.", StringComparison.Ordinal)
            || message.Contains("an implementation for interface", StringComparison.Ordinal));

    /// <summary>Why a call failed, for people. What Orleans says of a message may list its arguments, lease ids among
    /// them, so that part is left out.</summary>
    public static string CauseOf(Exception error) => LacksGrains(error)
        ? "a silo has no lock grains; call AddLockGrains() of the package LockActors.Grains on every silo"
        : $"{error.GetType().Name}: {error.Message.Split(["Request [", "OneWay [", "\n"], 2, default)[0]}"
            .TrimEnd(' ', '.', ':', '"');
}
