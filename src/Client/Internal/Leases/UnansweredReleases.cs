using System.Collections.Concurrent;

namespace LockActors.Client;

/// <summary>The releases whose callers have stopped waiting. They are repeated in the background, because the service
/// may recover long before the lease expires, as after a silo crash.</summary>
internal sealed class UnansweredReleases(ClientRuntime runtime)
{
    private static readonly TimeSpan LongestFlush = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<LockKey, RetryLoop> _latest = new();

    public void Add(LockKey key, RetryLoop release, TimeSpan expiry)
    {
        _latest[key] = release;
        BackgroundWork.Watch(
            BackgroundWork.Detach(() => ContinueAsync(key, release, expiry)), runtime.Log.BackgroundWorkFailed);
    }

    /// <summary>Repeats the latest unanswered release of a key now, because its lease may be what refused a
    /// try-acquire.</summary>
    /// <returns>Whether there was such a release, and the service has answered it.</returns>
    public async ValueTask<bool> TryFlushAsync(LockKey key, CancellationToken cancellationToken)
    {
        if (!_latest.TryGetValue(key, out var release))
        {
            return false;
        }

        await release.AttemptAsync().WaitAsync(LongestFlush, runtime.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!release.IsAnswered)
        {
            return false;
        }

        _latest.TryRemove(new(key, release));
        return true;
    }

    private async Task ContinueAsync(LockKey key, RetryLoop release, TimeSpan expiry)
    {
        if (await release.RunAsync(expiry, runtime.Closing).ConfigureAwait(false))
        {
            // A refusal that the lease has caused may still be on its way.
            await Task.Delay(LongestFlush, runtime.Time, runtime.Closing)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _latest.TryRemove(new(key, release));
    }
}
