using LockActors.Actors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

public sealed class LeaseRefresherTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public async Task Lock_ThatAStandbyHasReleased_IsFreeSoonAfterTheSilence(LockMode mode)
    {
        var clock = new SimClock();
        var store = new SharedLeaseStore(clock);
        using ActorTable grains = NewTable(), standbys = NewTable();
        var actor = grains.Get(Some.Key);
        var reply = await actor.AcquireAsync(new() { Id = RequestId.New(), Mode = mode, Ttl = Ttl });
        clock.Advance(1);
        await standbys.Get(Some.Key).ReleaseAsync(reply.Grant!.LeaseId);
        Assert.True(actor.Tally().Held);

        grains.OnSilenceEnded();
        clock.Advance(2);

        await Poll.UntilAsync(() => !actor.Tally().Held, "the load", TimeSpan.FromMinutes(1));

        ActorTable NewTable() => new(LockLimits.Default, store, Ttl, clock, new ProcessMonitor(clock))
        {
            Service = 1,
            RecordsHolders = true,
        };
    }
}
