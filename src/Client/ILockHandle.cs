using System.Text.Json.Serialization;

namespace LockActors.Client;

/// <summary>A handle to an acquired lock, valid until the lock is released or lost.</summary>
/// <remarks>Disposing releases the lock, never throws, and is idempotent. When it completes, the lock is free or has
/// its next holder. It waits for that for at most <see cref="LockClientOptions.CleanupTimeout"/>.</remarks>
[JsonConverter(typeof(HandleJsonGuard))]
public interface ILockHandle : IAsyncDisposable
{
    /// <summary>The lock key.</summary>
    LockKey Key { get; }

    /// <summary>The mode in which the lock is held: exclusive, or shared with other holders.</summary>
    LockMode Mode => LockMode.Exclusive;

    /// <summary>The fencing token of this acquisition. Pass it to the resource with every write, and have the resource
    /// reject smaller tokens.</summary>
    FencingToken Token { get; }

    /// <summary>The same as <see cref="Token"/>, by a name that cannot be mistaken for a cancellation token.</summary>
    FencingToken FencingToken => Token;

    /// <summary>Upgrades an upgradeable read lock (<see cref="LockMode.Upgradeable"/>) to an exclusive lock. It waits
    /// until all other readers have released the lock; new readers wait behind it. The lock stays held throughout, and
    /// has a higher <see cref="Token"/> afterwards.</summary>
    /// <param name="wait">How long to wait for the other readers. Default: the wait timeout of the original
    /// acquire.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>True if the lock is now exclusive; false if it is still held as before.</returns>
    /// <exception cref="InvalidOperationException">The lock is not upgradeable.</exception>
    /// <exception cref="LockLostException">The lock is not held any more.</exception>
    /// <exception cref="LockUnavailableException">The service did not respond. The lock is still held as
    /// before.</exception>
    ValueTask<bool> TryUpgradeAsync(TimeSpan? wait = null, CancellationToken cancellationToken = default) =>
        throw new InvalidOperationException($"'{Key}' is not upgradeable.");

    /// <summary>A cancellation token that is cancelled when the lock is lost: at the latest when its validity ends by
    /// this process's clock, which is before another client can be granted the lock. Releasing the lock does not cancel
    /// it, but a token that is first read after the release is already cancelled.</summary>
    CancellationToken LostToken { get; }

    /// <summary>Whether the lock is held at this moment, by this process's clock.</summary>
    bool IsHeld { get; }

    /// <summary>How much longer the lock is guaranteed to be held without another renewal; zero if it is not held.
    /// Check it before a step that must not start too late.</summary>
    TimeSpan ValidFor { get; }

    /// <summary>The wall-clock time at which <see cref="ValidFor"/> ends. It is for display; base decisions on
    /// <see cref="ValidFor"/>.</summary>
    DateTimeOffset ValidUntil { get; }

    /// <summary>Renews the lease now.</summary>
    /// <param name="cancellationToken">Cancels the wait for the reply.</param>
    /// <exception cref="LockLostException">The lock is definitely lost.</exception>
    /// <exception cref="LockUnavailableException">The service did not respond; the lock is held until
    /// <see cref="ValidFor"/> ends.</exception>
    /// <exception cref="LockRejectedException">The service's limits no longer allow the lease's time to live; the lock
    /// is held until <see cref="ValidFor"/> ends.</exception>
    ValueTask RenewAsync(CancellationToken cancellationToken = default);

    /// <summary>Renews the lease, and returns a value from which <see cref="ILockClient.TryResumeAsync"/> makes another
    /// handle. This handle goes on working, and disposing of it still releases the lock. But the end of its grain
    /// activation only stops the renewals: the lock then lasts until its TTL is over, unless it is resumed.</summary>
    /// <param name="cancellationToken">Cancels the wait for the renewal. The lock is not saved then.</param>
    /// <exception cref="LockLostException">The lock is not held any more.</exception>
    /// <exception cref="LockUnavailableException">The service did not respond. The lock is still held, and not
    /// saved.</exception>
    /// <exception cref="InvalidOperationException"><see cref="AcquireOptions.MinHold"/> has not elapsed, or the handle
    /// is detached.</exception>
    ValueTask<SavedLock> SaveAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(SaveAsync)}.");

    /// <summary>Saves the lock like <see cref="SaveAsync"/>, and gives it up without releasing it: this handle stops
    /// renewing, and disposing of it does nothing. Use it to pass the lock to another grain or process, which must
    /// resume it within its TTL.</summary>
    /// <inheritdoc cref="SaveAsync"/>
    ValueTask<SavedLock> DetachAsync(CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(DetachAsync)}.");

    /// <summary>Releases the lock, and returns whether it was still held. It does nothing if the lock was already
    /// released or lost. With Redis and no server, the result costs a round trip that disposing does not.</summary>
    /// <param name="cancellationToken">Cancels the wait for the reply; the release continues.</param>
    /// <returns>Whether the lock was still held when it was released.</returns>
    ValueTask<bool> ReleaseAsync(CancellationToken cancellationToken = default);
}
