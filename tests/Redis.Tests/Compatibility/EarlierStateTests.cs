using LockActors.Actors;
using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Redis restarts from a snapshot, or empty. Each service stands for a process, and its grace period outlasts
/// the test. A service without a grace period shows what is granted after it.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class EarlierStateTests
{
    private static readonly LockKey Key = "k";
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(9);

    [RedisTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Permit_WhosePredecessorComesBackWithASnapshot_StaysHeld(int permitsOfSuccessor)
    {
        await using var rig = await RedisRig.StartAsync();
        var (predecessor, successor) = (rig.Service(), Watching(rig));
        await TakePermitAsync(permitsOfSuccessor == 1 ? Watching(rig) : successor);
        var released = await TakePermitAsync(predecessor);
        await rig.Server.AskAsync("SAVE");
        await predecessor.ReleaseAsync(released);
        var held = await TakePermitAsync(successor);
        var group = held.LeaseId.Reveal()[..16];

        await rig.Server.RestartWithItsFolderAsync();

        await Poll.UntilAsync(
            async () => FenceRecord.SharesIn(await rig.Server.AskAsync($"GET lock:{Key}"), Ttl)
                .Any(share => share.Lease.Reveal()[..16] == group && share.Permits == permitsOfSuccessor),
            "the successor's permits",
            LockRequests.Patience);
        await successor.RenewSoonAsync(held);
        var third = await rig.Service().AcquireAsync(Key, LockRequests.In(LockMode.Semaphore) with { Wait = default });
        Assert.Equal(LockOutcome.Busy, third.Outcome);
    }

    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Lease_ThatWasReleasedAndComesBackWithASnapshot_IsRemovedAgain(LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync();
        var service = Watching(rig);
        var reply = await service.AcquireAsync(Key, LockRequests.In(mode, Ttl));
        await rig.Server.AskAsync("SAVE");
        await service.ReleaseAsync(reply.Grant!);

        await rig.Server.RestartWithItsFolderAsync();

        Assert.True((await rig.Service().TakeSoonAsync(Key)).Token > reply.Grant!.Token);
    }

    [RedisFact]
    public async Task Lock_ThatAProcessOnceSawHeld_IsFreeThereAfterAnEmptyRestart()
    {
        await using var rig = await RedisRig.StartAsync();
        var (holder, refused) = (rig.Service(), Watching(rig));
        var grant = await holder.TakeAsync(Key, Ttl);
        Assert.Equal(LockOutcome.Busy, (await refused.TryAsync(Key)).Outcome);
        await holder.ReleaseAsync(grant);

        await rig.Server.AskAsync("FLUSHALL");

        await Poll.UntilAsync(
            async () => (await refused.GetAsync(Key)).State == LockState.Free, "a free lock", LockRequests.Patience);
        Assert.Contains("(GracePeriod)", (await refused.TryAsync(Key)).Cause, StringComparison.Ordinal);
    }

    /// <summary>The client's clock is paused, so no renewal reveals the loss.</summary>
    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public async Task Holder_WhoseLeaseCannotBeRestored_IsToldAtOnce(LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync();
        var clock = new SimClock();
        using var service = new LocalLockService(new() { Store = rig.Store(WithLongGrace) }, clock);
        await using var client = new LockClient(service, time: clock);
        var lost = await client.AcquireAsync(Key, new() { Mode = mode, Ttl = Ttl });
        var kept = await client.AcquireAsync("other", new() { Ttl = Ttl });
        var signal = lost.LostToken;

        await rig.Server.AskAsync($"EVAL \"redis.call('FLUSHALL') return redis.call('SET', 'lock:{Key}', 'x')\" 0");

        await Poll.UntilAsync(() => signal.IsCancellationRequested, "the loss", LockRequests.Patience);
        Assert.Equal((false, true), (lost.IsHeld, kept.IsHeld));
    }

    private static RedisLeaseOptions WithLongGrace(RedisLeaseOptions options) =>
        options with { YoungMasters = YoungMasters.Exclude, GracePeriod = TimeSpan.FromMinutes(5) };

    private static LocalLockService Watching(RedisRig rig) => rig.Service(WithLongGrace);

    private static async Task<LockGrant> TakePermitAsync(LocalLockService service) =>
        (await service.AcquireAsync(Key, LockRequests.In(LockMode.Semaphore, Ttl)).Soon()).Grant!;
}
