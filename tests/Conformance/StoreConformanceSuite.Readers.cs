using LockActors.TestKit;

namespace LockActors.Conformance;

public abstract partial class StoreConformanceSuite
{
    /// <summary>Whether the lock may be shared here.</summary>
    private protected virtual bool HasReaders => true;

    [SkippableFact]
    public async Task Readers_HoldTogether_AndTheWriterComesWhenTheLastHasGone()
    {
        if (!HasReaders)
        {
            await IsRefusedAsync(Reading());
            return;
        }

        var readers = new List<LockGrant>();
        for (var i = 0; i < 3; i++)
        {
            readers.Add(await GrantedAsync(Key, Reading()));
        }

        var writing = await QueuedAsync(Request(LongWait));
        var behind = await QueuedAsync(Reading(LongWait), position: 2);
        Assert.Equal(LockOutcome.Busy, (await Service.AcquireAsync(Key, Reading()).Soon()).Outcome);
        var shown = await Service.GetAsync(Key);
        Assert.Equal((3, 3, LockMode.Shared), (shown.HolderCount, shown.Holders.Count, shown.Holder!.Mode));
        Assert.Single(readers.Select(static grant => grant.Token).Distinct());
        Assert.Equal(3, readers.Select(static grant => grant.LeaseId).Distinct().Count());

        foreach (var reader in readers)
        {
            Assert.False(writing.IsCompleted);
            Assert.Equal(RenewOutcome.Renewed, (await Service.RenewAsync(Key, reader.LeaseId, Ttl)).Outcome);
            Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync(Key, reader.LeaseId)).Outcome);
        }

        var writer = (await writing.Soon()).Grant!;
        Assert.True(writer.Token > readers[0].Token);
        Assert.False(behind.IsCompleted);
        await Service.ReleaseAsync(Key, writer.LeaseId);
        var last = (await behind.Soon()).Grant!;
        Assert.True(last.Token > writer.Token);
        await Service.ReleaseAsync(Key, last.LeaseId);
    }

    [SkippableFact]
    public async Task Holder_ThatExpires_LeavesTheOtherOne_InEachMode()
    {
        if (!HasReaders)
        {
            return;
        }

        var upgradeable = Request() with { Mode = LockMode.Upgradeable };
        var pairs = new List<(LockGrant Lasting, LockGrant Brief)>();
        await HoldAsync(HasReaders, Reading(), Reading());
        await HoldAsync(HasSemaphores, Taking(1), Taking(2));
        await HoldAsync(HasUpgrades, upgradeable, Reading());
        await HoldAsync(HasUpgrades, Reading(), upgradeable with { Id = RequestId.New() });

        await Subject.PassAsync(Brief * 1.25);

        foreach (var (lasting, brief) in pairs)
        {
            var key = lasting.Key;
            Assert.Equal(RenewOutcome.Lost, (await Service.RenewAsync(key, brief.LeaseId, Ttl)).Outcome);
            Assert.Equal(RenewOutcome.Renewed, (await Service.RenewAsync(key, lasting.LeaseId, Ttl)).Outcome);
            Assert.Equal(LockOutcome.Busy, (await Service.AcquireAsync(key, Request())).Outcome);
            Assert.Equal(ReleaseOutcome.Released, (await Service.ReleaseAsync(key, lasting.LeaseId)).Outcome);
            await GrantedAsync(key);
        }

        async Task HoldAsync(bool hasMode, LockRequest lasting, LockRequest brief)
        {
            if (hasMode)
            {
                var key = NewKey();
                pairs.Add((await GrantedAsync(key, lasting), await GrantedAsync(key, brief with { Ttl = Brief })));
            }
        }
    }

    [SkippableFact]
    public async Task Readers_AndWriters_ByManyWorkers_KeepEachOtherOut()
    {
        if (!HasReaders)
        {
            return;
        }

        const int Workers = 8, Rounds = 10;

        await Task.WhenAll(Enumerable.Range(0, Workers).Select(worker => Task.Run(() => WorkAsync(worker)))).Soon();

        async Task WorkAsync(int worker)
        {
            for (var round = 0; round < Rounds; round++)
            {
                var reads = (worker + round) % 4 != 0;
                var request = (reads ? Reading(LongWait) : Request(LongWait)) with { Ttl = TimeSpan.FromSeconds(30) };
                var grant = await GrantedAsync(Key, request);
                await Service.RenewAsync(Key, grant.LeaseId, request.Ttl);
                await Service.ReleaseAsync(Key, grant.LeaseId, request.Id);
            }
        }
    }

    private async Task IsRefusedAsync(LockRequest request)
    {
        var reply = await Service.AcquireAsync(Key, request).Soon();

        Assert.Equal((LockOutcome.Rejected, "mode"), (reply.Outcome, reply.Violation?.Field));
        Assert.Equal(LockState.Free, (await Service.GetAsync(Key)).State);
    }

    private static LockRequest Reading(TimeSpan? wait = null) => Request(wait) with { Mode = LockMode.Shared };
}
