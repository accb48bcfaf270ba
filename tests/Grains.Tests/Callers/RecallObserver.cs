using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>The observer of a client that caches a lease.</summary>
internal sealed class RecallObserver : ILockObserver
{
    private readonly TaskCompletionSource<Guid> _recalled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The first lease that was recalled.</summary>
    public Task<Guid> Recalled => _recalled.Task;

    public ValueTask OnGrantedAsync(GrantNotice notice) => ValueTask.CompletedTask;

    public ValueTask OnRecalledAsync(Guid leaseId)
    {
        _recalled.TrySetResult(leaseId);
        return ValueTask.CompletedTask;
    }
}
