namespace LockActors.Redis;

/// <summary>Closes connections that may still be opening.</summary>
internal static class ConnectionAttempts
{
    /// <summary>Closes the connection of an attempt. The client library cannot cancel an attempt in flight, so its
    /// connection is closed in the background, and an unreachable server does not delay a shutdown.</summary>
    public static Task CloseAsync<T>(Task<T>? attempt, Func<T, Task> close)
    {
        if (attempt is { IsCompletedSuccessfully: true })
        {
            return close(attempt.Result);
        }

        if (attempt is not null)
        {
            // An attempt that fails leaves nothing to close.
            BackgroundWork.Run(
                async () => await close(await attempt.ConfigureAwait(false)).ConfigureAwait(false), static _ => { });
        }

        return Task.CompletedTask;
    }
}
