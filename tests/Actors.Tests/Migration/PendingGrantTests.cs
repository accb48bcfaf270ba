using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>An actor that returns its key leaves no unconfirmed grant behind.</summary>
public sealed class PendingGrantTests : IDisposable
{
    private readonly LocalLockService _service = new(new LocalLockOptions(), new SimClock());

    private LockActor Actor => _service.Table.Get(Some.Key);

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task Release_BetweenTheCheckAndTheLeave_GrantsNothing()
    {
        var lease = await TakeAndQueueAsync();

        Assert.True(Actor.TryStopGranting());
        await Actor.ReleaseAsync(lease).Soon();

        var left = await Actor.LeaveAsync(default).Soon();
        Assert.Null(left!.Lease);
        Assert.Single(left.Waiting);
    }

    [Fact]
    public async Task Actor_WithAnUnconfirmedGrant_GoesOnServing()
    {
        await Actor.ReleaseAsync(await TakeAndQueueAsync()).Soon();

        Assert.False(Actor.TryStopGranting());

        Assert.Equal(LockOutcome.Queued, (await QueueAsync(3)).Outcome);
    }

    private async Task<LeaseId> TakeAndQueueAsync()
    {
        var taken = await Actor.AcquireAsync(Some.LockRequest(1)).Soon();
        await QueueAsync(2);
        return taken.Grant!.LeaseId;
    }

    private Task<AcquireReply> QueueAsync(int request) =>
        Actor.AcquireAsync(Some.LockRequest(request, wait: 60, hold: 0)).Soon();
}
