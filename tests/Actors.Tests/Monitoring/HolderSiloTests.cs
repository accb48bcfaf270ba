using LockActors.TestKit;

namespace LockActors.Actors.Tests;

public sealed class HolderSiloTests
{
    [Fact]
    public async Task Silo_OfAHolder_IsShownUntilItsLockIsResumed()
    {
        var ttl = TimeSpan.FromMinutes(1);
        using var table = Tables.New(new SimClock());
        var actor = table.Get(Some.Key);
        var reply = await actor.AcquireAsync(new() { Id = RequestId.New(), Ttl = ttl, CallerSilo = "first" });
        await actor.RenewAsync(reply.Grant!.LeaseId, ttl);
        Assert.Equal("first", (await actor.DescribeAsync())!.Holder!.Silo);

        await actor.ResumeAsync(new(reply.Grant.LeaseId, ttl));

        Assert.Null((await actor.DescribeAsync())!.Holder!.Silo);
    }
}
