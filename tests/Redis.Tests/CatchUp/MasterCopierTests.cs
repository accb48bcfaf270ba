using LockActors.Actors;
using LockActors.Engine;
using LockActors.Redis.Redlock;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>Each rule of the copy, on real servers. The first master has restarted, and the rest vote.</summary>
public sealed class MasterCopierTests : IAsyncLifetime
{
    private const string Key = "lock:k";
    private const string Fence = "{lock:k}:fence";
    private const string Kept = "{lock:k}:kept";
    private const string Short = "PX 300000";
    private const string Long = "PX 480000";

    private static readonly string X = Some.Lease(1).Reveal();
    private static readonly string Y = Some.Lease(2).Reveal();
    private static readonly TimeSpan AboveShort = TimeSpan.FromMinutes(6);

    private readonly SkippingClock _clock = new() { LongestTimer = TimeSpan.FromSeconds(1) };
    private RedisRig _rig = null!;
    private ILeaseStore _store = null!;
    private GatedCatchUpMaster[] _masters = [];

    private RedisServer Target => _rig.Servers[0];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_rig?.DisposeAsync() ?? default);

    [RedisFact]
    public async Task Copy_BeforeRoundsWithTheLostVoteHaveEnded_ReadsNoSource()
    {
        await StartAsync();
        var restart = _clock.Monotonic();
        var firstRead = TimeSpan.Zero;
        _masters[1].Before(
            nameof(ICatchUpMaster.ScanCountersAsync), () => Task.FromResult(firstRead = _clock.Monotonic()));

        await CopyAsync(restart);

        Assert.InRange(firstRead - restart, TimeSpan.FromSeconds(4.04), TimeSpan.MaxValue);
    }

    [RedisTheory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public async Task Copy_OfALeaseOnAMajority_HasItsLongestTimeAndHighestCounter(int behind, int ahead)
    {
        await StartAsync();
        await SetAsync(behind, $"{Key} {X} {Short}", $"{Fence} 7|7|{X}|a||holder {Short}");
        await SetAsync(ahead, $"{Key} {X} {Long}", $"{Fence} 9|7|{X}|a||holder {Long}");

        Assert.Equal((1, 0), await CopyAsync());

        Assert.Equal(X, await Target.GetAsync(Key));
        Assert.InRange(await Target.LeftAsync(Key), AboveShort, TimeSpan.FromMinutes(8));
        Assert.Equal($"9|7|{X}|a||holder", await Target.GetAsync(Fence));
        Assert.True(await Target.IsAdmittedAsync());
    }

    /// <summary>The lease may be held with the target's lost vote, or have been released on the two other masters.
    /// </summary>
    [RedisTheory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Copy_OfALeaseOnOneSource_BlocksTheLockWithoutRevivingTheLease(int source)
    {
        await StartAsync();
        await SetAsync(source, $"{Key} {X} {Long}", $"{Fence} 7|7|{X}|{X}||holder {Long}");

        Assert.Equal((0, 1), await CopyAsync());

        await AssertBlockedAsync();
        Assert.Null((await _store.LoadAsync("k")).Lease);
        await Poll.UntilAsync(
            async () => await _store.Operations().WhyNoRestartAsync() is [var why] && why.Contains("blocks locks"),
            "a reason against the next restart",
            LockRequests.Patience);
    }

    [RedisFact]
    public async Task Copy_OfDifferentLeases_BlocksTheLockForTheLonger()
    {
        await StartAsync();
        await SetAsync(1, $"{Key} {X} {Short}");
        await SetAsync(2, $"{Key} {Y} {Long}");

        await CopyAsync();

        await AssertBlockedAsync();
    }

    [RedisFact]
    public async Task Copy_OntoAnotherKeptLease_ReplacesIt()
    {
        await StartAsync();
        await KeepAsync(Y, Long);
        await SetAsync(1, $"{Key} {X} {Short}");
        await SetAsync(2, $"{Key} {X} {Short}");

        await CopyAsync();

        Assert.Equal(X, await Target.GetAsync(Key));
        Assert.InRange(await Target.LeftAsync(Key), TimeSpan.Zero, AboveShort);
    }

    /// <summary>The raised counter has replaced the record that shows the kept value to be a lease.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Copy_AfterAnotherHasRaisedTheCountersAndDied_StillDropsTheKeptLease(bool isHeld)
    {
        await StartAsync();
        await KeepAsync(Y, Long);
        foreach (var token in (int[])[2000, 3000])
        {
            var record = $"{Fence} {token}|{token}|{X}|{X}||holder {Long}";
            await SetAsync(1, record);
            await SetAsync(2, record);
            await RaiseCountersAndDieAsync();
        }

        string[] votes = isHeld ? [$"{Key} {X} {Short}"] : [];
        await SetAsync(1, votes);
        await SetAsync(2, votes);

        Assert.Equal((isHeld ? 1 : 0, 0), await CopyAsync());
        Assert.Equal(isHeld ? X : null, await Target.GetAsync(Key));
    }

    [RedisFact]
    public async Task Copy_OntoAForeignValueThatFollowedAKeptLease_LeavesIt()
    {
        await StartAsync();
        await KeepAsync(Y, Long);
        await SetAsync(1, $"{Fence} 2000|2000|{X}|{X}||holder {Long}");
        await RaiseCountersAndDieAsync();
        var foreign = Some.Lease(3).Reveal();
        await SetAsync(0, $"{Key} {foreign} {Long}");

        await CopyAsync();

        Assert.Equal(foreign, await Target.GetAsync(Key));
    }

    [RedisFact]
    public async Task Copy_WhereTheRecordOfAnEarlierLeaseWasSetAside_ReplacesIt()
    {
        await StartAsync();
        await KeepAsync(Y, Long);
        await SetAsync(0, $"{Kept} 500|500|{X}|{X}||holder {Long}");
        await SetAsync(1, $"{Fence} 2000|2000|{X}|{X}||holder {Long}");

        await CopyAsync();

        Assert.Equal($"1000|1000|{Y}|{Y}||holder", await Target.GetAsync(Kept));
    }

    [RedisTheory]
    [InlineData("SET", "GET")]
    [InlineData("RPUSH", "LPOP")]
    public async Task Copy_WhereAnotherProgramHasTheKeyOfTheReplacedRecord_LeavesIt(string write, string read)
    {
        await StartAsync();
        await KeepAsync(Y, Long);
        await SetAsync(1, $"{Fence} 2000|2000|{X}|{X}||holder {Long}");
        await Target.AskAsync($"{write} {Kept} data");

        await CopyAsync();

        Assert.Equal("-1", await Target.AskAsync($"PTTL {Kept}"));
        Assert.Equal("data", await Target.AskAsync($"{read} {Kept}"));
    }

    [RedisFact]
    public async Task Copy_OfALeaseOnOneSourceOntoAnotherKeptLease_BlocksTheLock()
    {
        await StartAsync();
        await KeepAsync(Y, Short);
        await SetAsync(1, $"{Key} {X} {Long}");
        await SetAsync(2, $"{Key} {Y} {Short}");

        await CopyAsync();

        await AssertBlockedAsync();
    }

    [RedisFact]
    public async Task Copy_OfAKeptLeaseOnOneSource_LeavesItsMajority()
    {
        await StartAsync();
        await SetAsync(0, $"{Key} {X} {Short}");
        await SetAsync(1, $"{Key} {X} {Long}");

        await CopyAsync();

        Assert.Equal(X, await Target.GetAsync(Key));
        Assert.InRange(await Target.LeftAsync(Key), AboveShort, TimeSpan.MaxValue);
    }

    [RedisFact]
    public async Task Copy_OntoAKeptLeaseThatWasReleasedMeanwhile_RemovesItAfterItsRoundHasEnded()
    {
        await StartAsync();
        await KeepAsync(X, Long);
        var (start, removal) = (_clock.Monotonic(), TimeSpan.Zero);
        _masters[0].Before(nameof(ICatchUpMaster.WriteLocksAsync), () => Task.FromResult(removal = _clock.Monotonic()));

        await CopyAsync();

        Assert.Null(await Target.GetAsync(Key));
        Assert.InRange(removal - start, RedlockQuorum.LongestUncheckedRound, TimeSpan.MaxValue);
    }

    /// <summary>The copy misses the lease, which is renewed on one source and expires on the other while they are read.
    /// </summary>
    [RedisFact]
    public async Task Copy_OntoAKeptLeaseWhoseRenewalCountedTheTarget_LeavesIt()
    {
        await StartAsync();
        await KeepAsync(X, Long);
        _masters[0].Before(nameof(ICatchUpMaster.WriteLocksAsync), async () =>
        {
            await SetAsync(1, $"{Key} {X} {Long}");
            await SetAsync(2, $"{Key} rival {Short}");
            Assert.Equal(StoreOutcome.Done, (await _store.ExtendAsync("k", LeaseWrites.Of(0))).Outcome);
        });

        await CopyAsync();

        Assert.Equal(X, await Target.GetAsync(Key));
    }

    /// <summary>A delayed write has brought the lease back after its release, which one source missed.</summary>
    [RedisFact]
    public async Task Copy_OntoAWrittenLeaseThatOnlyOneSourceHas_DoesNotLeaveItAMajority()
    {
        await StartAsync();
        await SetAsync(0, $"{Key} {X} {Long}", $"{{{Key}}}:young {X[..16]}");
        await SetAsync(1, $"{Key} {X} {Long}");

        await CopyAsync();

        await AssertBlockedAsync();
    }

    [RedisFact]
    public async Task Copy_ToAMasterThatIsOldEnoughToVote_WritesNothing()
    {
        await StartAsync(maxTtl: TimeSpan.FromSeconds(1));
        await SetAsync(1, $"{Key} {X} {Long}");

        await Assert.ThrowsAsync<CatchUpException>(() => CopyAsync());

        Assert.Null(await Target.GetAsync(Key));
    }

    /// <summary>A third-party client counts the vote of a restarted master, and its other votes may be on their way.
    /// </summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Copy_BesideANewVoteOnTheTarget_NeverReplacesIt(bool sourcesHaveLease)
    {
        await StartAsync();
        foreach (var source in sourcesHaveLease ? new[] { 1, 2 } : [])
        {
            await SetAsync(source, $"{Key} {X} {Short}");
        }

        _masters[1].Before(nameof(ICatchUpMaster.ScanLocksAsync), () => SetAsync(0, $"{Key} theirs {Long}"));

        var error = await Record.ExceptionAsync(() => CopyAsync());

        Assert.Equal(sourcesHaveLease ? typeof(CatchUpException) : null, error?.GetType());
        Assert.Equal(!sourcesHaveLease, await Target.IsAdmittedAsync());
        Assert.Equal("theirs", await Target.GetAsync(Key));
        Assert.InRange(await Target.LeftAsync(Key), AboveShort, TimeSpan.MaxValue);
    }

    /// <summary>The removal reaches one source after the copy and misses the other, so a copy would give the lease a
    /// majority again.</summary>
    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Copy_OfALeaseThatEndsBetweenReadAndWrite_DoesNotReviveIt(bool isRevoked)
    {
        await StartAsync();
        var lease = await PlaceOnSourcesAsync(1);
        _masters[0].Before(nameof(ICatchUpMaster.WriteLocksAsync), async () =>
        {
            await Task.WhenAll(_rig.Servers.Skip(1).Select(static one => one.AskAsync("ACL SETUSER default -del")));
            await _store.RemoveAsync("k", lease with { Verb = StoreVerb.Remove, WithOthers = isRevoked });
            await Target.UntilValueAsync($"{{{Key}}}:young", $"{lease.Lease.Reveal()[..16]} ");
        });

        await CopyAsync();
        await _rig.Servers[1].AskAsync($"UNLINK {Key}");

        Assert.Equal(LockReading.Placeholder, await Target.GetAsync(Key));
        Assert.Null((await _store.LoadAsync("k")).Lease);
    }

    [RedisFact]
    public async Task Copy_OfALeaseThatIsHandedOffBetweenReadAndWrite_LeavesTheNextLease()
    {
        await StartAsync();
        var first = await PlaceOnSourcesAsync(1);
        var next = LeaseWrites.Of(2) with { Old = first.Lease };
        _masters[0].Before(nameof(ICatchUpMaster.WriteLocksAsync), async () =>
        {
            await _store.ReplaceAsync("k", next);
            await Target.UntilValueAsync(Key, next.Lease.Reveal());
        });

        Assert.Equal(0, (await CopyAsync()).Blocked);

        Assert.Equal(next.Lease.Reveal(), await Target.GetAsync(Key));
    }

    /// <summary>Its release reaches the target before the copy does, and leaves no mark.</summary>
    [RedisFact]
    public async Task Copy_OfAThirdPartyLockThatIsReleasedBetweenReadAndWrite_IsRemovedAgain()
    {
        await StartAsync();
        await SetAsync(1, $"{Key} theirs {Long}");
        await SetAsync(2, $"{Key} theirs {Long}");
        _masters[0].Before(
            nameof(ICatchUpMaster.WriteLocksAsync),
            () => Task.WhenAll(_rig.Servers.Select(static server => server.AskAsync($"DEL {Key}"))));

        Assert.Equal((0, 0), await CopyAsync());

        Assert.Null(await Target.GetAsync(Key));
    }

    [RedisFact]
    public async Task Copy_OfALockWhoseSourcesDisagreeOnlyWhileItIsBusy_BlocksNothing()
    {
        await StartAsync();
        await SetAsync(1, $"{Key} {X} {Long}");
        var reads = 2;
        _masters[2].Before(nameof(ICatchUpMaster.ReadLocksAsync), ChangeAsync);

        Assert.Equal((0, 0), await CopyAsync());

        Assert.Null(await Target.GetAsync(Key));

        Task ChangeAsync()
        {
            _masters[2].Before(nameof(ICatchUpMaster.ReadLocksAsync), ChangeAsync);
            return Task.WhenAll(
                SetAsync(1, $"{Key} {Some.Lease(++reads).Reveal()} {Long}"),
                SetAsync(2, $"{Key} {Some.Lease(++reads).Reveal()} {Long}"));
        }
    }

    [RedisTheory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public async Task Copy_OfASharedLease_HasItsLatestJournal(int behind, int ahead)
    {
        await StartAsync();
        var lease = $"{X[..20]}000000000000";
        var journal = $"{{{Key}}}:holders:{lease[..16]}";
        foreach (var (source, version) in new[] { (behind, 9), (ahead, 10) })
        {
            var plain = await _rig.PlainAsync(source);
            await plain.StringSetAsync(Key, lease, TimeSpan.FromMinutes(8));
            await plain.StringSetAsync(journal, $"C1 {lease} {version}\n", TimeSpan.FromMinutes(5));
        }

        await CopyAsync();

        Assert.Equal($"C1 {lease} 10\n", await Target.GetAsync(journal));

        // An earlier release has extended this lease beyond its journal, and a reader must still see that.
        Assert.InRange(await Target.LeftAsync(journal), TimeSpan.FromMinutes(4), AboveShort);
    }

    [RedisFact]
    public async Task Copy_OfFreeLocks_RaisesEveryCounterAndLowersNone()
    {
        await StartAsync();
        await SetAsync(0, $"{{lock:a}}:fence 50 {Long}", $"{{lock:b}}:fence 5 {Short}");
        await SetAsync(1, $"{{lock:a}}:fence 40 {Long}", $"{{lock:b}}:fence 9 {Long}", "{lock:7}:top 30");
        await SetAsync(2, $"{{lock:b}}:fence 10 {Long}", $"{{other:c}}:fence 1 {Long}", "lock:data forever");

        await CopyAsync();

        Assert.Equal("50", await Target.GetAsync("{lock:a}:fence"));
        Assert.Equal("10", await Target.GetAsync("{lock:b}:fence"));
        Assert.InRange(await Target.LeftAsync("{lock:b}:fence"), AboveShort, TimeSpan.MaxValue);
        Assert.Equal("30", await Target.GetAsync("{lock:7}:top"));
        Assert.Equal(TimeSpan.FromMilliseconds(-1), await Target.LeftAsync("{lock:7}:top"));
        Assert.Null(await Target.GetAsync("{other:c}:fence"));
        Assert.Null(await Target.GetAsync("lock:data"));
    }

    [RedisFact]
    public async Task Copy_OfKeysThatOutlastMaxTtl_BlocksForMaxTtlAtMostAndKeepsAThirdPartyLock()
    {
        await StartAsync();
        await SetAsync(1, $"{Key} {X} EX 86400", $"{Fence} 7|7|{X}|{X}||holder {Long}", "lock:long theirs EX 86400");
        await SetAsync(2, "lock:long theirs EX 86400");

        Assert.Equal((1, 1), await CopyAsync());

        Assert.InRange(await Target.LeftAsync(Key), AboveShort, LockLimits.Default.MaxTtl);
        Assert.Equal("theirs", await Target.GetAsync("lock:long"));
    }

    [RedisFact]
    public async Task Copy_OfCounters_LeavesKeysThatAreOnlyNamedLikeOne()
    {
        await StartAsync();
        await SetAsync(0, "{lock:scores}:top 5", "{lock:garden}:fence wood");
        await SetAsync(1, "{lock:scores}:top 9", "{lock:garden}:fence 9");

        await CopyAsync();

        Assert.Equal("5", await Target.GetAsync("{lock:scores}:top"));
        Assert.Equal("wood", await Target.GetAsync("{lock:garden}:fence"));
    }

    [RedisFact]
    public async Task Copy_OfManyLocksWithBinaryNamesAndValues_MissesNone()
    {
        await StartAsync();
        const string Fill = "for i = 1, 1500 do redis.call('SET', 'lock:\\255' .. i, '\\254' .. i, 'PX', 480000) end";
        await (await _rig.PlainAsync(1)).ScriptEvaluateAsync(Fill);
        await (await _rig.PlainAsync(2)).ScriptEvaluateAsync(Fill);

        Assert.Equal((1500, 0), await CopyAsync());

        const string Compare = "return redis.call('GET', 'lock:\\2551500') == '\\2541500'";
        Assert.True((bool)await (await _rig.PlainAsync()).ScriptEvaluateAsync(Compare));
    }

    [RedisTheory]
    [InlineData(0, nameof(ICatchUpMaster.AdmitAsync))]
    [InlineData(1, nameof(ICatchUpMaster.ScanLocksAsync))]
    [InlineData(2, nameof(ICatchUpMaster.ReadLocksAsync))]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Copy_WhileOneOfThreeMastersRestarts_AdmitsNothing(int master, string step)
    {
        await StartAsync();
        await SetAsync(2, $"{Key} {X} {Long}");
        _masters[master].Before(step, async () =>
        {
            await _rig.Servers[master].RestartAsync(keepData: false);
            await _store.UntilStatusAsync(Young, master == 1 ? Young : Voter, master == 2 ? Young : Voter);
        });

        var error = await Assert.ThrowsAsync<CatchUpException>(() => CopyAsync());

        Assert.Equal($"{_rig.Servers[master].EndPoint} has restarted during the copy", error.Message);
        Assert.Null(await Target.GetAsync(QuorumMarker.Key));
    }

    [RedisTheory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Copy_OnFiveMasters_NeedsThreeSources(int failing, bool isAdmitted)
    {
        await StartAsync(masters: 5);
        await SetAsync(4, $"{Key} {X} {Long}");
        await Task.WhenAll(_rig.Servers.Skip(1).Take(failing)
            .Select(static server => server.AskAsync("ACL SETUSER default -scan")));

        var error = await Record.ExceptionAsync(() => CopyAsync());

        Assert.Equal(isAdmitted ? null : typeof(CatchUpException), error?.GetType());
        Assert.Equal(isAdmitted, await Target.IsAdmittedAsync());
        Assert.Equal(isAdmitted ? LockReading.Placeholder : null, await Target.GetAsync(Key));
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Copy_ThatAnotherProcessHasTakenOver_WritesNothingMore(bool hasFinished)
    {
        await StartAsync();
        await KeepAsync(X, Long);
        _masters[0].Before(
            nameof(ICatchUpMaster.WriteLocksAsync),
            () => hasFinished ? Target.AdmitAsync() : SetAsync(0, $"{{lock:}}:copier other {Long}"));

        var error = await Assert.ThrowsAsync<CatchUpException>(() => CopyAsync());

        Assert.True(error.IsSuperseded);
        Assert.Equal(X, await Target.GetAsync(Key));
    }

    private async Task StartAsync(int masters = 3, TimeSpan? maxTtl = null)
    {
        _rig = await QuorumRig.StartAsync(masters);
        await Target.AskAsync($"DEL {QuorumMarker.Key}");
        _store = _rig.Store(QuorumRig.Excluding);
        await _store.UntilStatusAsync([Young, .. Enumerable.Repeat(Voter, masters - 1)]);
        var options = new RedisLeaseOptions { CommandTimeout = TimeSpan.FromSeconds(30) };
        options.MaxTtl = maxTtl ?? options.MaxTtl;
        _masters =
        [
            .. ((RedlockLeaseStore)_store).Voters.Select(guard => new GatedCatchUpMaster(new RedisCatchUpMaster(
                guard.Master, guard.RunIf(guard.Status)!, "process", options, LivedTimeProvider.Instance))),
        ];
    }

    /// <param name="restart">When the target's restart was seen. Default: long ago.</param>
    private Task<(int Copied, int Blocked)> CopyAsync(TimeSpan? restart = null) =>
        new MasterCopier(_masters[0], new(_masters[1..], RedlockQuorum.MajorityOf(_masters.Length)), _clock, default)
            .RunAsync(restart ?? _clock.Monotonic() - TimeSpan.FromMinutes(1));

    private Task<IOException> RaiseCountersAndDieAsync()
    {
        _masters[1].Before(nameof(ICatchUpMaster.ScanLocksAsync), static () => throw new IOException("killed"));
        return Assert.ThrowsAsync<IOException>(() => CopyAsync());
    }

    private async Task SetAsync(int master, params string[] arguments)
    {
        foreach (var each in arguments)
        {
            await _rig.Servers[master].AskAsync($"SET {each}");
        }
    }

    /// <summary>Gives the target a lease that the quorum has granted before the restart.</summary>
    private async Task KeepAsync(string lease, string expiry)
    {
        var record = $"{Fence} 1000|1000|{lease}|{lease}||holder {Long}";
        await SetAsync(0, $"{Key} {lease} {expiry}", record);
        await SetAsync(1, record);
    }

    /// <summary>Grants a lease as if that had happened before the target's restart.</summary>
    private async Task<StoreEffect> PlaceOnSourcesAsync(int number)
    {
        var lease = LeaseWrites.Of(number) with { Ttl = TimeSpan.FromMinutes(8) };
        Assert.Equal(StoreOutcome.Done, (await _store.PlaceAsync("k", lease)).Outcome);
        await Target.UntilValueAsync(Key, lease.Lease.Reveal());
        await Target.AskAsync($"DEL {Key} {Fence} {{{Key}}}:young");
        return lease;
    }

    private async Task AssertBlockedAsync()
    {
        Assert.Equal(LockReading.Placeholder, await Target.GetAsync(Key));
        Assert.InRange(await Target.LeftAsync(Key), AboveShort, TimeSpan.MaxValue);
        Assert.True(await Target.IsAdmittedAsync());
    }
}
