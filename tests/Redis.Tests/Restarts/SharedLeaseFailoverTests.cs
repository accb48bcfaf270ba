using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A replica is promoted that still has shared leases which have ended.</summary>
public sealed class SharedLeaseFailoverTests : FailoverTestBase
{
    private static readonly LockKey Key = "shared";

    [RedisTheory]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Semaphore, false)]
    public async Task Lease_ThatHadEnded_IsNotJoined(LockMode mode, bool isOfOneCluster)
    {
        var first = Service();
        await ShareAndEndUnseenAsync(mode, first);
        await first.TakeSoonAsync(Key);
        await FailOverAsync();

        var reply = await TryAsync(isOfOneCluster ? NextSilo(first) : Service(), mode);

        Assert.Equal(LockOutcome.Busy, reply.Outcome);
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lease_ThatItsReaderRenewed_IsJoinedWithItsToken(bool isOfOneCluster)
    {
        var first = Service();
        var reader = (await TryAsync(first, LockMode.Shared)).Grant!;
        await Pair.UntilCaughtUpAsync();
        await FailOverAsync();
        var next = isOfOneCluster ? NextSilo(first) : Service();
        Assert.Equal(LockOutcome.Busy, (await TryAsync(next, LockMode.Shared)).Outcome);

        await (isOfOneCluster ? next : first).RenewSoonAsync(reader);

        Assert.Equal(reader.Token, (await next.AcquireAsync(Key, LockRequests.In(LockMode.Shared))).Grant!.Token);
    }

    [RedisTheory]
    [InlineData(LockMode.Shared, LockMode.Exclusive)]
    [InlineData(LockMode.Shared, LockMode.Shared)]
    [InlineData(LockMode.Semaphore, LockMode.Semaphore)]
    public async Task Leases_ThatHadEnded_MakeWayForALaterOne(LockMode ended, LockMode mode)
    {
        await ShareAndEndUnseenAsync(ended, Service(), Service());
        var later = Service();
        var grant = (await TryAsync(later, mode)).Grant!;

        await FailOverAsync();

        await later.RenewSoonAsync(grant);
    }

    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Token_AfterTheReplicaMissedTheLastGrant_IsAboveThatOfTheGrant(LockMode mode)
    {
        var first = Service();
        await first.ReleaseAsync((await TryAsync(first, mode)).Grant!);
        await UntilEndedAsync();
        await Pair.UntilCaughtUpAsync();
        Pair.Path.Cut();
        var missed = (await TryAsync(first, mode)).Grant!;
        await first.ReleaseAsync(missed);

        await FailOverAsync();

        Assert.True((await Service().AcquireAsync(Key, LockRequests.In(mode))).Grant!.Token > missed.Token);
    }

    private static ValueTask<AcquireReply> TryAsync(LocalLockService service, LockMode mode) =>
        service.AcquireAsync(Key, LockRequests.In(mode) with { Wait = TimeSpan.Zero });

    private async Task ShareAndEndUnseenAsync(LockMode mode, params LocalLockService[] services)
    {
        var grants = await Task.WhenAll(
            services.Select(service => service.AcquireAsync(Key, LockRequests.In(mode)).AsTask()));
        await Pair.UntilCaughtUpAsync();
        Pair.Path.Cut();
        await Task.WhenAll(services.Zip(grants, static (service, reply) => service.ReleaseAsync(reply.Grant!)));
        await UntilEndedAsync();
    }

    private Task UntilEndedAsync() => Poll.UntilAsync(
        async () => await Pair.Master.AskAsync($"EXISTS lock:{Key}") == "0", "the end", LockRequests.Patience);

    private async Task FailOverAsync()
    {
        await Pair.FailOverAsync();
        Address.LeadTo(Pair.Master);
    }

    /// <summary>Silos of one cluster have one number, and go on with each other's leases.</summary>
    private LocalLockService NextSilo(LocalLockService first)
    {
        var next = Service();
        typeof(ActorTable).GetProperty(nameof(ActorTable.Service))!.SetValue(next.Table, first.Table.Service);
        return next;
    }

    private LocalLockService Service() =>
        Rig.Service(options => options with { Masters = [$"{Address.EndPoint},{PatientRedis.Words}"] });
}
