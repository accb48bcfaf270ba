namespace LockActors.Conformance;

public abstract partial class StoreConformanceSuite
{
    [SkippableFact]
    public async Task Acquire_WhenFree_GrantsForTheWholeTtl()
    {
        var before = Subject.Time.Monotonic();
        var grant = await GrantedAsync(Key);

        Assert.Equal(Key, grant.Key);
        Assert.False(grant.LeaseId.IsNone);
        Assert.True(grant.Token.Value > 0);
        Assert.Equal(Ttl, grant.Ttl);
        Assert.True(grant.Confirmed);
        Assert.InRange(grant.ValidUntil, before, before + Ttl + Soon);
        Assert.True(grant.ValidFor <= Ttl);
        Assert.True(grant.CountedFrom >= before);
    }

    [SkippableTheory]
    [InlineData("orders/42 ü?#&%2F+")]
    [InlineData("orders/42 ü?#&/+")]
    [InlineData("..")]
    [InlineData("a//b/acquire")]
    [InlineData("{key}")]
    [InlineData("😀")]
    public async Task Acquire_OfAKeyWithOddCharacters_LocksThatKeyAndNoOther(string text)
    {
        LockKey key = $"{NewKey()}/{text}";
        await GrantedAsync(key);

        Assert.Equal(LockOutcome.Busy, (await Service.AcquireAsync(key, Request())).Outcome);
        Assert.Equal(LockState.Held, (await Service.GetAsync(key)).State);
        Assert.Equal(key, (await Service.GetAsync(key)).Key);
        Assert.Contains((await Service.ListAsync(new LockQuery { Prefix = key.Value })).Locks, held => held.Key == key);
    }

    [SkippableFact]
    public async Task Acquire_OverAndOver_GrantsGrowingTokens()
    {
        for (var i = 0; i < 20; i++)
        {
            var block = 1 + (i % 3);
            var grant = await GrantedAsync(Key, Request() with { TokenBlock = block });

            Assert.Equal(block, grant.TokenBlock);
            await Service.ReleaseAsync(Key, grant.LeaseId);
        }
    }
}
