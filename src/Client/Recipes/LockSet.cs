using System.Text.Json.Serialization;

namespace LockActors.Client;

/// <summary>A set of locks that were acquired together.</summary>
/// <remarks>Disposing releases them all, never throws, and is idempotent.</remarks>
[JsonConverter(typeof(HandleJsonGuard))]
public sealed class LockSet : IAsyncDisposable
{
    private readonly IReadOnlyList<ILockHandle> _handles;
    private readonly CancellationTokenSource _lost;

    internal LockSet(IReadOnlyList<ILockHandle> handles)
    {
        _handles = handles;
        _lost = CancellationTokenSource.CreateLinkedTokenSource([.. handles.Select(static h => h.LostToken)]);
    }

    /// <summary>The lock handles in acquisition order, which is the ordinal order of their keys.</summary>
    public IReadOnlyList<ILockHandle> Handles => _handles;

    /// <summary>A cancellation token that is cancelled when any of the locks is lost.</summary>
    public CancellationToken LostToken
    {
        get
        {
            // A handle may have just detected its expiry, before the linked token was cancelled.
            if (_handles.Any(static handle => handle.LostToken.IsCancellationRequested))
            {
                BackgroundWork.Run(_lost.CancelAsync, static _ => { });
            }

            return _lost.Token;
        }
    }

    /// <summary>Whether every lock is held at this moment, by this process's clock.</summary>
    public bool IsHeld => ValidFor > TimeSpan.Zero;

    /// <summary>How much longer all the locks are guaranteed to be held without another renewal; zero if any is not
    /// held.</summary>
    public TimeSpan ValidFor => _handles.Min(static handle => handle.ValidFor);

    /// <summary>Gets the handle of one lock in the set.</summary>
    /// <param name="key">The lock key.</param>
    /// <exception cref="KeyNotFoundException">The key is not in the set.</exception>
    public ILockHandle this[LockKey key] => _handles.FirstOrDefault(handle => handle.Key == key)
        ?? throw new KeyNotFoundException($"Lock '{key}' is not in this set.");

    /// <summary>Releases all locks in reverse acquisition order. Calling it again does nothing.</summary>
    /// <param name="cancellationToken">Cancels the wait for the replies; the releases continue.</param>
    /// <returns>Whether every lock was still held when it was released.</returns>
    public async ValueTask<bool> ReleaseAsync(CancellationToken cancellationToken = default)
    {
        // Release concurrently, so that a slow release does not keep the other locks blocked.
        var releases = _handles.Reverse().Select(handle => handle.ReleaseAsync(CancellationToken.None).AsTask());
        var outcomes = await Task.WhenAll(releases).Observed().WaitAsync(cancellationToken).ConfigureAwait(false);
        return outcomes.All(static released => released);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() =>
        new(Task.WhenAll(_handles.Reverse().Select(static handle => handle.DisposeAsync().AsTask())));
}
