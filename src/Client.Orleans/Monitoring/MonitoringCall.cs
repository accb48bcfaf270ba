using LockActors.Contracts;

namespace LockActors.Client.Orleans;

/// <summary>Makes a monitoring call through the router. It avoids a silent silo's part of the grain directory also
/// without standbys, because healthy silos would otherwise seem not to answer.</summary>
internal static class MonitoringCall
{
    /// <param name="send">Sends the call on a detour, or without one to its grain.</param>
    /// <param name="isHopeless">Whether to stop waiting, because the called silo is silent.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="TimeoutException">The called silo is silent.</exception>
    public static async Task<T> SendAsync<T>(
        LockRouter router, Func<Detour?, Task<T>> send, Func<bool> isHopeless, CancellationToken cancellationToken)
    {
        Task<T>? call = null;
        var (wasBlocked, mayRepeat) = (false, true);
        while (!isHopeless())
        {
            var isBlocked = router.Blocked is not null;
            if (call is null || (isBlocked && !wasBlocked))
            {
                call = router.CallAsync(detour => send(detour ?? router.Blocked)).AsTask().Observed();
            }

            wasBlocked = isBlocked;
            await ((Task)call).WaitAsync(SilenceProbe.Step, TimeProvider.System, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (call.Exception?.InnerException is TimeoutException && mayRepeat)
            {
                // Orleans' own timeout, which is 7 s on a server, does not tell a slow silo from a silent one.
                (call, mayRepeat) = (null, false);
            }
            else if (call.IsCompleted)
            {
                return await call.ConfigureAwait(false);
            }

            cancellationToken.ThrowIfCancellationRequested();
        }

        throw new TimeoutException("The silo is silent.");
    }
}
