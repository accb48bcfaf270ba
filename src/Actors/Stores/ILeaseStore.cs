using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>Stores leases outside the lock actor. Every change is conditional and idempotent. Every call completes in
/// bounded time, with <see cref="StoreReply.Failed"/> if its outcome is unknown.</summary>
/// <remarks>At most one call for each key is in flight. Methods report operational errors in their result, and do not
/// throw them.</remarks>
public partial interface ILeaseStore
{
    /// <summary>Whether leases outlive their actor, so that a new actor must load the key. False if leases exist only
    /// in the actors' memory.</summary>
    bool IsDurable { get; }

    /// <summary>Whether an actor may write a lease without calling <see cref="LoadAsync"/> first. This requires that
    /// <see cref="PlaceAsync"/> refuses, and changes nothing, if another lease exists or the fencing counter is higher.
    /// Default: false.</summary>
    bool PlacesUnseen => false;

    /// <summary>Whether readers of several lock services can hold a lock together in this store. If so, actors poll the
    /// store for writers of other services that are waiting. Default: false.</summary>
    bool SharesReaders => false;

    /// <summary>Whether the store keeps every reader and holder of permits, so that a new grain activation knows them.
    /// Only the built-in stores do. A decorator of one may forward this property if it passes on each
    /// <see cref="StoreEffect"/> and each result unchanged. Default: false.</summary>
    bool RecordsHolders => false;

    /// <summary>Raised when the store may have lost leases, after a restart or a failover. Actors then rewrite their
    /// leases with <see cref="ExtendAsync"/>. By default it is never raised.</summary>
    event Action? MayHaveForgotten
    {
        add { }
        remove { }
    }

    /// <summary>The longest TTL that is safe in this store. Default: no limit.</summary>
    TimeSpan LongestTtl => TimeSpan.MaxValue;

    /// <summary>Writes a lease if the lock is free and the lease's tokens are above the fencing counter. Writing the
    /// same lease again succeeds, unless it is stored with a different number of tokens.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="effect">The lease, its fencing tokens and its TTL.</param>
    ValueTask<StoreReply> PlaceAsync(LockKey key, StoreEffect effect);

    /// <summary>Atomically replaces an old lease with a new one, if the old lease has at most
    /// <see cref="StoreEffect.OldLeftAtMost"/> left and its epoch is <see cref="StoreEffect.OldEpoch"/>.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="effect">Both leases, the fencing tokens and the TTL.</param>
    ValueTask<StoreReply> ReplaceAsync(LockKey key, StoreEffect effect);

    /// <summary>Sets the remaining time of a stored lease to a TTL, unless it has more left: an extension that arrives
    /// late must not shorten a later one.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="effect">The lease and its TTL.</param>
    /// <remarks>A TTL of zero only checks that the lease exists. If the lock is free, the refusal carries the fencing
    /// counter. A store that has lost the lease, and knows of no later one, may write it again. The fencing counter
    /// rises to <see cref="StoreEffect.Fence"/>, and then by <see cref="StoreEffect.MoreTokens"/>.</remarks>
    ValueTask<StoreReply> ExtendAsync(LockKey key, StoreEffect effect);

    /// <summary>Removes a lease if it has at most <see cref="StoreEffect.OldLeftAtMost"/> left and its epoch is
    /// <see cref="StoreEffect.OldEpoch"/>.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="effect">The lease.</param>
    ValueTask<StoreReply> RemoveAsync(LockKey key, StoreEffect effect);

    /// <summary>Removes the lock's entry, whichever client wrote it, if it has more than
    /// <see cref="StoreEffect.Longest"/> left. An entry without an expiry stays. The outcome is
    /// <see cref="StoreOutcome.Done"/> if an entry was removed. By default nothing is removed.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="effect">The longest time that a lease can have left.</param>
    ValueTask<StoreReply> RemoveOverlongAsync(LockKey key, StoreEffect effect) =>
        new(StoreReply.Refused(StoreRefusalKind.Absent));

    /// <summary>Reads the leases and the fencing counter of a lock.</summary>
    /// <param name="key">The lock.</param>
    ValueTask<StoredState> LoadAsync(LockKey key);

    /// <summary>Checks whether the store can write now, as a grant requires. By default it checks only that a read
    /// succeeds.</summary>
    /// <param name="spare">A lock that no client uses.</param>
    /// <returns>Null if the store is healthy, otherwise a description of the problem.</returns>
    async ValueTask<string?> CheckAsync(LockKey spare)
    {
        var state = await LoadAsync(spare).ConfigureAwait(false);
        return state.IsKnown ? null : state.Cause ?? "no answer from the store";
    }

    /// <summary>Reads how much longer a third-party client holds the lock, for display.</summary>
    /// <param name="key">The lock.</param>
    /// <returns>The remaining time; <see cref="TimeSpan.MaxValue"/> if the key has no expiry; null if no third-party
    /// client is known to hold it, which is the default.</returns>
    ValueTask<TimeSpan?> LookOutsideAsync(LockKey key) => new((TimeSpan?)null);

    /// <summary>Subscribes to notifications that a lock which is held elsewhere may have become free. They are only
    /// hints, because the actor also polls.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="onFreed">Called from any thread, possibly more than once.</param>
    /// <returns>The subscription, which ends when it is disposed; null if the store sends no notifications.</returns>
    IDisposable? WatchOutside(LockKey key, Action onFreed);

    /// <summary>Finds an optional capability, such as <see cref="ILeaseStoreHealth"/>. A decorator must forward this
    /// call to its inner store, to keep the store check, listings and the extension of grace periods.</summary>
    /// <param name="serviceType">The type of the capability.</param>
    /// <returns>Null if there is none. By default, this object if it has that type.</returns>
    object? GetService(Type serviceType) => serviceType.IsInstanceOfType(this) ? this : null;
}
