using LockActors.TestKit;

namespace LockActors.Conformance;

public abstract partial class StoreConformanceSuite
{
    [SkippableFact]
    public async Task Wait_WhenReleased_GrantsInTheOrderOfArrival()
    {
        var holder = await GrantedAsync(Key);
        var waiters = new List<Task<AcquireReply>>();
        for (var position = 1; position <= 4; position++)
        {
            waiters.Add(await QueuedAsync(Request(LongWait), position));
        }

        var last = holder;
        var granted = new List<Task<AcquireReply>>();
        while (granted.Count < waiters.Count)
        {
            Assert.All(waiters.Except(granted), static waiter => Assert.False(waiter.IsCompleted));
            Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync(Key, last.LeaseId)).Outcome);
            granted.Add(await Task.WhenAny(waiters.Except(granted)).Soon());
            var reply = await granted[^1];
            Assert.Equal(LockOutcome.Granted, reply.Outcome);
            Assert.True(reply.Grant!.Confirmed);
            last = reply.Grant;
        }

        Assert.Equal([0, 1, 2, 3], granted.Select(waiter => waiters.IndexOf(waiter)));
    }

    [SkippableFact]
    public async Task Wait_WhenTheHolderExpires_GrantsTheNext()
    {
        var holder = await GrantedBrieflyAsync();
        var waiter = Service.AcquireAsync(Key, Request(LongWait)).AsTask();

        await Subject.PassAsync(Brief * 1.25);

        var reply = await waiter.Soon();
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        Assert.True(reply.Grant!.Token > holder.Token);
    }

    [SkippableFact]
    public async Task Wait_ByManyWorkers_NeverLetsTwoInAndEndsForAll()
    {
        const int Workers = 8, Rounds = 10;

        await Task.WhenAll(Enumerable.Range(0, Workers).Select(_ => Task.Run(WorkAsync))).Soon();

        Assert.Equal(LockState.Free, (await Service.GetAsync(Key)).State);

        async Task WorkAsync()
        {
            for (var round = 0; round < Rounds; round++)
            {
                var request = Request(LongWait) with { Ttl = TimeSpan.FromSeconds(30) };
                var grant = await GrantedAsync(Key, request);
                await Task.Yield();
                await Service.ReleaseAsync(Key, grant.LeaseId, request.Id);
            }
        }
    }
}
