using LockActors.Contracts;
using LockActors.Deadlocks;

namespace LockActors.Client.Orleans;

public sealed partial class OrleansLockService : IWaitGraph
{
    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<DeadlockLink>> FindDeadlockAsync(
        LockKey key, DeadlockQuery query, CancellationToken cancellationToken = default) =>
        DeadlockSearch.RunAsync(this, key, query, cancellationToken);

    async Task IWaitGraph.NoteAsync(
        HeldLock held, AwaitedLock awaited, TimeSpan memory, CancellationToken cancellationToken)
    {
        try
        {
            await OrleansCallerContext.CallAsync(key => _transport.SendWaitsAsync(key, SendAsync), held.Key)
                .ConfigureAwait(false);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The next deadlock query records the wait again.
        }

        async ValueTask<bool> SendAsync(ILockWaitsGrain grain)
        {
            await grain.NoteAsync(held.Lease.ToBits(), AwaitedView.Of(awaited), memory).ConfigureAwait(false);
            return true;
        }
    }

    async ValueTask<IReadOnlyList<Blocker>> IWaitGraph.BlockersOfAsync(
        AwaitedLock awaited, RequestId request, CancellationToken cancellationToken)
    {
        try
        {
            var found = await _transport
                .SendWaitsAsync(awaited.Key, grain => grain.BlockersOfAsync(request.Value, awaited.Request))
                .AsTask().Observed().WaitAsync(cancellationToken).ConfigureAwait(false);
            return [.. found.Select(static blocker => blocker.ToBlocker())];
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // A silo that fails the call, or lacks its interface, shows no blockers.
            return [];
        }
    }
}
