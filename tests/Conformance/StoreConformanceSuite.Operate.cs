using LockActors.Monitoring;

namespace LockActors.Conformance;

public abstract partial class StoreConformanceSuite
{
    [SkippableFact]
    public async Task Revoke_OfTheTokenThatIsShown_EndsThatLeaseOnly()
    {
        var grant = await GrantedAsync(Key);

        var wrong = await Service.RevokeAsync(Key, new FencingToken(grant.Token.Value - 1));
        var right = await Service.RevokeAsync(Key, grant.Token);

        Assert.Equal((RevokeOutcome.NotHeld, RevokeOutcome.Revoked), (wrong, right));
        var renewal = await Service.RenewAsync(Key, grant.LeaseId, Ttl);
        Assert.Equal((RenewOutcome.Lost, EndReason.Revoked), (renewal.Outcome, renewal.Reason));
        Assert.Equal(RevokeOutcome.NotHeld, await Service.RevokeAsync(Key));
        Assert.True((await GrantedAsync(Key)).Token > grant.Token);
    }

    [SkippableFact]
    public async Task Member_ThatKeepsALock_IsNamedByItsPageAndByLists()
    {
        await GrantedAsync(Key);

        var shown = await Service.GetAsync(Key);
        var listed = Assert.Single((await Service.ListAsync(new LockQuery { Prefix = Key.Value })).Locks);

        Assert.False(string.IsNullOrEmpty(shown.Member));
        Assert.Equal(shown.Member, listed.Member);
        if (Subject.Service is ILockMonitor monitor)
        {
            Assert.Contains(shown.Member, (await monitor.ClusterAsync()).Members.Select(member => member.Address));
        }
    }

    [SkippableFact]
    public async Task List_ByPrefix_ShowsEachHeldLockOnceAcrossPages()
    {
        var keys = Enumerable.Range(0, 7).Select(i => LockKey.Parse($"{Key}/item-{i}")).ToList();
        foreach (var key in keys)
        {
            await GrantedAsync(key, Request() with { Ttl = TimeSpan.FromSeconds(30) });
        }

        var found = new List<LockKey>();
        var query = new LockQuery { Prefix = $"{Key}/item-", Limit = 3 };
        for (string? next = ""; next is not null;)
        {
            var page = await Service.ListAsync(query with { After = next });
            Assert.Empty(page.Unreachable);
            Assert.InRange(page.Locks.Count, 1, 3);
            found.AddRange(page.Locks.Select(held => held.Key));
            next = page.Next;
        }

        Assert.Equal(keys, found);
    }
}
