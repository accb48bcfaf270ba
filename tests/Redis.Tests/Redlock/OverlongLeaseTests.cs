using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>The lease of another instance has more time left than this one ever grants: the clock of Redis went back,
/// or the other instance has a larger <see cref="LockLimits.MaxTtl"/>. Its holder may be alive.</summary>
public sealed class OverlongLeaseTests
{
    private static readonly LockKey Key = "overlong";
    private static readonly string Name = $"lock:{Key}";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Long = LockLimits.Default.MaxTtl;

    private readonly SimClock _clock = new();

    public static TheoryData<int, LockMode> Setups => new()
    {
        { 1, LockMode.Exclusive },
        { 1, LockMode.Shared },
        { 1, LockMode.Semaphore },
        { 3, LockMode.Exclusive },
    };

    [RedisTheory]
    [MemberData(nameof(Setups))]
    public async Task Get_ShowsItsHolder_AndARevokeOfItsTokenEndsIt(int masters, LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        using var other = WithShortTtl(rig);
        Assert.Equal(LockState.Free, (await other.GetAsync(Key)).State);
        var grant = await TakeAsync(rig, rig.Service(), mode, Long);

        var seen = await other.GetAsync(Key);

        Assert.Equal((LockState.Held, grant.Token), (seen.State, seen.Holder?.Token));
        Assert.Equal(RevokeOutcome.Revoked, await other.RevokeAsync(Key, grant.Token));
        await other.TakeSoonAsync(Key);
    }

    [RedisTheory]
    [MemberData(nameof(Setups))]
    public async Task Acquire_AfterItsOwnLongestTtl_LeavesItToItsHolder(int masters, LockMode mode)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        await TakeAsync(rig, rig.Service(), mode, Long);
        using var other = WithShortTtl(rig);
        Assert.Equal(LockOutcome.Busy, (await other.TryAsync(Key)).Outcome);

        _clock.Advance(Minute * 1.1);

        Assert.Equal(LockOutcome.Busy, (await other.TryAsync(Key)).Outcome);
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Acquire_OfALockThatWasSeenBeforeAStepBack_LeavesItToItsHolder(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        await TakeAsync(rig, rig.Service(), LockMode.Exclusive, Minute);
        using var other = WithShortTtl(rig);
        Assert.Equal(LockOutcome.Busy, (await other.TryAsync(Key)).Outcome);
        _clock.Advance(Minute * 1.1);
        for (var i = 0; i < masters; i++)
        {
            Assert.True(await (await rig.PlainAsync(i)).KeyExpireAsync(Name, TimeSpan.FromHours(1)));
        }

        Assert.Equal(LockOutcome.Busy, (await other.TryAsync(Key)).Outcome);
    }

    [RedisTheory]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    public async Task Renew_ForLessThanAnotherInstancePromised_TakesNoTimeAway(int masters, bool wasGrantedHere)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        using var here = WithShortTtl(rig);
        var other = rig.Service();
        var grant = await TakeAsync(rig, wasGrantedHere ? here : other, LockMode.Exclusive, Minute / 2);
        Assert.Equal(RenewOutcome.Renewed, (await other.RenewAsync(Key, grant.LeaseId, Long)).Outcome);

        // The first one makes it a lease of this instance.
        for (var renewals = 0; renewals < 2; renewals++)
        {
            _clock.Advance(Minute / 4);
            Assert.Equal(RenewOutcome.Renewed, (await here.RenewAsync(Key, grant.LeaseId, Minute)).Outcome);
        }

        Assert.InRange((await rig.Service().GetAsync(Key)).Holder!.ExpiresIn, Long / 2, Long * 1.1);
        _clock.Advance(Minute * 1.1);
        Assert.Equal(LockOutcome.Busy, (await here.TryAsync(Key)).Outcome);
    }

    [RedisFact]
    public async Task Renew_OfPermitsAfterAStepBack_CountsTheirTimeAnew()
    {
        await using var rig = await RedisRig.StartAsync();
        var (service, plain) = (rig.Service(), await rig.PlainAsync());
        var grant = await TakeAsync(rig, service, LockMode.Semaphore, Minute);
        var words = ((string)(await plain.StringGetAsync(Name))!).Split(' ');
        var step = TimeSpan.FromHours(1);
        words[1] = $"{long.Parse(words[1], provider: null) + (long)step.TotalMilliseconds}";
        await plain.StringSetAsync(Name, string.Join(' ', words), step + Minute);

        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync(Key, grant.LeaseId, 2 * Minute)).Outcome);

        Assert.InRange((await plain.KeyTimeToLiveAsync(Name))!.Value, TimeSpan.Zero, 2 * Minute);
    }

    private static async Task<LockGrant> TakeAsync(RedisRig rig, ILockService service, LockMode mode, TimeSpan ttl)
    {
        var reply = await service.AcquireAsync(Key, LockRequests.In(mode, ttl)).Soon();
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        await rig.UntilAllVotedAsync(service, reply.Grant!);
        return reply.Grant!;
    }

    private LocalLockService WithShortTtl(RedisRig rig) =>
        new(new LocalLockOptions { Store = rig.Store(), Limits = LockLimits.Default with { MaxTtl = Minute } }, _clock);
}
