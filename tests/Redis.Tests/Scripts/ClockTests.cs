using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>The clock of a Redis host is stepped. To Redis a step back makes every key last longer, and a step forward
/// ends keys early; the tests do the same to the keys.</summary>
public sealed class ClockTests
{
    private static readonly LockKey Key = "clock";
    private static readonly string Name = $"lock:{Key}";
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AnHour = TimeSpan.FromMilliseconds(3_593_777);

    private readonly ConcurrentQueue<string> _audit = new();

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task StepBack_UnderALeaseWhoseHolderDied_FreesTheLockAtItsTime(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var clock = new SimClock();
        var service = Service(rig, clock: clock);
        await StepBackAsync(rig, await service.TakeAsync(Key, Minute));

        var next = service.TakeAsync(Key, Minute, wait: TimeSpan.FromHours(1));
        clock.Advance(Minute / 2);
        Assert.False(next.IsCompleted);
        clock.Advance(Minute);
        await rig.UntilAllVotedAsync(service, await next);

        Assert.InRange(await LongestLeftAsync(rig), TimeSpan.Zero, Minute);
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task StepBack_UnderAHeldLease_IsMendedByTheNextRenewal(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var service = Service(rig);
        var grant = await service.TakeAsync(Key, Minute);
        await StepBackAsync(rig, grant);

        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync(Key, grant.LeaseId, Minute)).Outcome);

        await Poll.UntilAsync(
            async () => await LongestLeftAsync(rig) <= Minute, "every master to count anew", LockRequests.Patience);
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task StepBack_UnderAThirdPartyKey_IsShownAndLoggedOnce_AndARevokeRemovesIt(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var service = Service(rig);
        await SetAsync(rig, "theirs", AnHour);
        var waiting = service.AcquireAsync(Key, LockRequests.New(wait: Minute)).AsTask();
        await Poll.UntilAsync(
            async () => (await service.GetAsync(Key)).State == LockState.HeldOverlong, "the state",
            LockRequests.Patience);
        Assert.Equal(LockOutcome.Busy, (await service.TryAsync(Key)).Outcome);

        Assert.Equal(RevokeOutcome.Revoked, await service.RevokeAsync(Key));

        Assert.True((await waiting.Soon()).IsGranted);
        await UntilToldAsync();
        Assert.Single(_audit);
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Revoke_OfALeaseIdThatNoActorKnows_RemovesIt(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        await SetAsync(rig, LeaseId.New().Reveal(), AnHour);

        Assert.Equal(RevokeOutcome.Revoked, await Service(rig).RevokeAsync(Key));

        Assert.Equal(TimeSpan.Zero, await LongestLeftAsync(rig));
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Revoke_OfAThirdPartyKeyThatLastsNoLongerThanALease_LeavesItAlone(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        await SetAsync(rig, "theirs", LockLimits.Default.MaxTtl);

        Assert.Equal(RevokeOutcome.NotHeld, await Service(rig).RevokeAsync(Key));

        Assert.True(await LongestLeftAsync(rig) > TimeSpan.Zero);
    }

    /// <summary>What has no end is no doing of a clock: under a short prefix it may be an application's data.</summary>
    [RedisFact]
    public async Task Revoke_OfAThirdPartyKeyWithoutAnEnd_LeavesItAlone()
    {
        await using var rig = await RedisRig.StartAsync();
        var plain = await rig.PlainAsync();
        await plain.StringSetAsync(Name, "data");

        Assert.Equal(RevokeOutcome.NotHeld, await Service(rig).RevokeAsync(Key));

        Assert.Equal("data", await plain.StringGetAsync(Name));
        Assert.Empty(_audit);
    }

    /// <summary>A master that denied its votes for an hour would be missed only when another one fails.</summary>
    [RedisFact]
    public async Task StepBack_OfAMinority_IsMendedByTheNextGrant()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        var plain = await rig.PlainAsync(2);
        var ended = LeaseId.New().Reveal();
        await plain.StringSetAsync(Name, ended, AnHour);
        await plain.StringSetAsync($"{{{Name}}}:fence", $"7|7|{ended}|{ended}||holder", AnHour);

        await Service(rig).TakeAsync(Key, Minute);

        await Poll.UntilAsync(
            async () => await plain.StringGetAsync(Name) != ended, "the removal of the lease", LockRequests.Patience);
    }

    [RedisFact]
    public async Task Grant_BesideLongLivedDataOnAMinority_LeavesIt()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        var plain = await rig.PlainAsync(2);
        var ended = LeaseId.New().Reveal();
        await plain.StringSetAsync("lock:data", ended, AnHour);
        await plain.StringSetAsync(Name, ended, AnHour);
        await plain.StringSetAsync($"{{{Name}}}:fence", $"7|7|{ended}|{ended}||holder", AnHour);
        var service = Service(rig);

        await service.TakeAsync("data", Minute);

        // The removal of a real lease shows that the earlier grant has had its turn.
        await service.TakeAsync(Key, Minute);
        await Poll.UntilAsync(
            async () => await plain.StringGetAsync(Name) != ended, "the removal of the lease", LockRequests.Patience);
        Assert.Equal(ended, await plain.StringGetAsync("lock:data"));
    }

    /// <summary>The lease is gone early. The holder learns it at its next renewal; until its lease would have ended no
    /// other client of this service gets the lock, but one that knows only Redis does.</summary>
    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task StepForward_LetsAThirdPartyClientIn_NotifiesTheHolder_AndExcludesOurOwn(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var service = Service(rig);
        var grant = await service.TakeAsync(Key, Minute);
        await rig.UntilAllVotedAsync(service, grant);
        await StepForwardAsync(rig);
        await SetAsync(rig, "theirs", Minute);

        Assert.Equal(LockOutcome.Busy, (await service.TryAsync(Key)).Outcome);
        var reply = await service.RenewAsync(Key, grant.LeaseId, Minute);

        Assert.Equal((RenewOutcome.Lost, EndReason.Lost), (reply.Outcome, reply.Reason));
        await ForEachAsync(rig, static plain => plain.KeyDeleteAsync(Name));
        Assert.Equal(LockOutcome.Busy, (await service.TryAsync(Key)).Outcome);
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task StepForward_WithoutOtherClients_IsReportedAtTheNextRenewal(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var service = Service(rig);
        var grant = await service.TakeAsync(Key, Minute);
        await rig.UntilAllVotedAsync(service, grant);
        await StepForwardAsync(rig);

        var reply = await service.RenewAsync(Key, grant.LeaseId, Minute);

        Assert.Equal((RenewOutcome.Lost, EndReason.Lost), (reply.Outcome, reply.Reason));
        Assert.Equal(LockOutcome.Busy, (await service.TryAsync(Key)).Outcome);
    }

    [RedisFact]
    public async Task StepForward_OfAMinority_IsMendedByTheNextRenewal()
    {
        await using var rig = await RedisRig.StartAsync(masters: 3);
        var service = Service(rig);
        var grant = await service.TakeAsync(Key, Minute);
        await rig.UntilAllVotedAsync(service, grant);
        var plain = await rig.PlainAsync(2);
        await plain.KeyExpireAsync(Name, DateTime.UnixEpoch.AddSeconds(1));

        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync(Key, grant.LeaseId, Minute)).Outcome);

        await Poll.UntilAsync(
            async () => await plain.StringGetAsync(Name) == grant.LeaseId.Reveal(), "the third vote",
            LockRequests.Patience);
    }

    private LocalLockService Service(RedisRig rig, SimClock? clock = null) => new(
        new LocalLockOptions
        {
            Store = rig.Store(),
            Audit = new CallbackLog<ClockTests>((_, line) =>
            {
                if (line.Contains("went back", StringComparison.Ordinal))
                {
                    _audit.Enqueue(line);
                }
            }),
        },
        clock);

    private Task UntilToldAsync() =>
        Poll.UntilAsync(() => Task.FromResult(!_audit.IsEmpty), "a line of the log", LockRequests.Patience);

    /// <summary>The lease is there for another hour, on every master, however long the test took until here.</summary>
    private static Task StepBackAsync(RedisRig rig, LockGrant grant) =>
        ForEachAsync(rig, plain => plain.StringSetAsync(Name, grant.LeaseId.Reveal(), AnHour));

    private static Task StepForwardAsync(RedisRig rig) =>
        ForEachAsync(rig, static plain => plain.KeyExpireAsync(Name, DateTime.UnixEpoch.AddSeconds(1)));

    private static Task SetAsync(RedisRig rig, string value, TimeSpan ttl) => ForEachAsync(
        rig, async plain => Assert.True(await plain.StringSetAsync(Name, value, ttl, When.NotExists)));

    private static async Task ForEachAsync(RedisRig rig, Func<IDatabase, Task> act)
    {
        for (var i = 0; i < rig.Servers.Count; i++)
        {
            await act(await rig.PlainAsync(i));
        }
    }

    /// <summary>How much longer the lock's key lasts where it lasts longest.</summary>
    private static async Task<TimeSpan> LongestLeftAsync(RedisRig rig)
    {
        var longest = TimeSpan.Zero;
        await ForEachAsync(rig, async plain =>
        {
            var left = await plain.KeyTimeToLiveAsync(Name) ?? TimeSpan.Zero;
            longest = left > longest ? left : longest;
        });
        return longest;
    }
}
