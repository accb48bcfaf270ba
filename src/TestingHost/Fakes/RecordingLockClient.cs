using System.Collections.Concurrent;
using LockActors.Client;

namespace LockActors.TestingHost;

/// <summary>A lock client that keeps the handles that it hands out.</summary>
internal sealed class RecordingLockClient(ILockClient inner) : ILockClient
{
    private readonly ConcurrentQueue<ILockHandle> _handles = new();

    public IReadOnlyList<ILockHandle> Handles => [.. _handles];

    // These methods are not async, so that the inner client still tracks the locks of the calling method.
    public ValueTask<ILockHandle> AcquireAsync(
        LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default) =>
        RecordAsync(inner.AcquireAsync(key, options, cancellationToken));

    public ValueTask<ILockHandle?> TryAcquireAsync(
        LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default) =>
        RecordAsync(inner.TryAcquireAsync(key, options, cancellationToken));

    public ValueTask<ILockHandle?> TryResumeAsync(
        SavedLock saved, AcquireOptions? options = null, CancellationToken cancellationToken = default) =>

        // A resume would otherwise retry an unavailable lock for its whole wait.
        RecordAsync(inner.TryResumeAsync(saved, (options ?? new()) with { Wait = TimeSpan.Zero }, cancellationToken));

    private async ValueTask<T> RecordAsync<T>(ValueTask<T> acquire)
        where T : ILockHandle?
    {
        var handle = await acquire.ConfigureAwait(false);
        if (handle is not null)
        {
            _handles.Enqueue(handle);
        }

        return handle;
    }
}
