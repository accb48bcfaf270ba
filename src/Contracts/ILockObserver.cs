using Orleans.Concurrency;

namespace LockActors.Contracts;

/// <summary>Receives grant notifications from lock grains. One observer serves all waiting requests of a client
/// process.</summary>
/// <remarks>A notification can be lost, so waiters also poll periodically.</remarks>
[Alias("LockActors.ILockObserver")]
public interface ILockObserver : IGrainObserver
{
    /// <summary>Called when a waiting request is granted its lock.</summary>
    /// <param name="notice">The grant.</param>
    [OneWay]
    [Alias("Granted")]
    ValueTask OnGrantedAsync(GrantNotice notice);

    /// <summary>Called when another client wants a lock whose lease this process may cache
    /// (<see cref="AcquireCall.MayKeep"/>). Release the lease as soon as its holder is done. The call is repeated until
    /// then, and may arrive late or before the grant.</summary>
    /// <param name="leaseId">The lease id.</param>
    [OneWay]
    [Alias("Recalled")]
    ValueTask OnRecalledAsync(Guid leaseId) => ValueTask.CompletedTask;
}
