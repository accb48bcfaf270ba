namespace LockActors.Engine.Tests;

/// <summary>The deadlines that a machine takes from a migration, a load or a refusal.</summary>
public sealed class RecoveryDeadlineTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly LockLimits Limits = new() { MaxTtl = TimeSpan.FromMinutes(1) };

    private readonly Activations _key = new();

    [Fact]
    public void Lease_ThatMigratesAgainBeforeItIsLoaded_KeepsItsEnd()
    {
        var rig = new Rig();
        rig.Acquire(1, ttl: 12);
        var (left, now) = (rig.Leave(), rig.Now);
        var end = Drift.GrantorDeadline(now, TimeSpan.FromSeconds(12));

        for (var round = 0; round < 2; round++)
        {
            var migration = new MigrationState(left, now);
            Assert.Equal(Tick, migration.LeaseAt(end - Tick)?.Left);
            Assert.Null(migration.LeaseAt(end));

            now += TimeSpan.FromSeconds(3);
            left = migration.PassOn(now)!;
        }
    }

    /// <summary>The store shows less time if a replica has missed the last renewal.</summary>
    [Theory]
    [InlineData(10, 40_402)]
    [InlineData(50, 50_000)]
    public void MigratedLease_AfterADataLoss_IsRestoredUntilTheLaterOfItsTwoEnds(int stored, int milliseconds)
    {
        var rig = Rig.OnStore();
        rig.Acquire(1, ttl: 40);
        rig.Placed();
        var left = rig.Leave();
        rig.TakeOver(left);
        rig.Load(left.Lease! with { Left = TimeSpan.FromSeconds(stored) }, left.Fence.Value);
        var ttl = ClaimMargin.AddTo(TimeSpan.FromMilliseconds(milliseconds), LockLimits.Default);
        var end = Drift.GrantorDeadline(rig.Now, ttl);

        rig.Reclaim();
        rig.Placed();

        FailStoreUntil(rig, end - Tick);
        Assert.Equal(1, rig.Snapshot().HolderCount);
        FailStoreUntil(rig, end);
        Assert.Equal(0, rig.Snapshot().HolderCount);
    }

    [Theory]
    [InlineData(59, 59)]
    [InlineData(61, 60)]
    public void Reader_FromBeforeTheLimitWasLowered_IsConfirmedForAtMostTheLongestTtl(int ttl, int validFor)
    {
        var reader = _key.Run(_key.Start(), rig => rig.Read(1, ttl: ttl)).Only(AnswerKind.Granted).Lease;

        var confirmed = _key.Run(_key.Start(limits: Limits), rig => rig.Confirm(reader)).Only(AnswerKind.Renewed);

        Assert.Equal(TimeSpan.FromSeconds(validFor), confirmed.ValidFor);
    }

    /// <summary>The lease in memory ends after its TTL and its drift.</summary>
    [Theory]
    [InlineData(59, 59_592)]
    [InlineData(60, 60_000)]
    public void Readers_ThatAnOutdatedRestoreLacks_AreExpectedForAtMostTheLongestTtl(int ttl, int milliseconds)
    {
        var outdated = _key.Start(limits: Limits);
        _key.Run(outdated, static rig => rig.Read(1, ttl: 10));
        var current = _key.Start(limits: Limits);

        // With its wall clock at zero, its claim skips no version.
        current.WallStep = -current.Now;
        _key.Run(current, rig => rig.Read(2, ttl: ttl)).Only(AnswerKind.Granted);
        _key.GoBackTo(new());

        // Each restore raises the journal's version, until the current activation must adopt the lease.
        for (var restore = 0; restore < 6; restore++)
        {
            _key.Run(outdated, static rig => rig.Reclaim());
        }

        _key.Run(current, static rig => rig.Reclaim());

        AssertExpectsReadersUntil(current, _key.Now + TimeSpan.FromMilliseconds(milliseconds));
    }

    [Fact]
    public void Readers_ThatARefusedClaimReveals_AreExpectedForTheTimeThatTheStoreHasLeft()
    {
        var first = _key.Start(recordsHolders: false);
        var reader = _key.Run(first, static rig => rig.Read(1, ttl: 10)).Only(AnswerKind.Granted).Lease;
        var next = _key.Start(recordsHolders: false);
        next.Load(_key.Store.Load(_key.Now).Lease, _key.Store.Fence);
        _key.Run(first, static rig => rig.Read(2, ttl: 25)).Only(AnswerKind.Granted);
        var end = Drift.GrantorDeadline(_key.Now, _key.Store.Load(_key.Now).Lease!.Left);

        _key.Run(next, rig => rig.Renew(reader, ttl: 60)).Only(AnswerKind.Renewed);

        AssertExpectsReadersUntil(next, end);
    }

    [Theory]
    [InlineData(20, 20_202, -1, StoreVerb.Remove)]
    [InlineData(20, 20_202, 0, StoreVerb.None)]
    [InlineData(3600, 61_210.02, -1, StoreVerb.Remove)]
    [InlineData(3600, 61_210.02, 0, StoreVerb.None)]
    public void RevokedLease_ThatALoadFinds_IsRemovedUntilItOrTheLongestLeaseWouldExpire(
        int stored, double milliseconds, long ticks, StoreVerb next)
    {
        var rig = new Rig(Limits, manualStore: true, durable: true);
        rig.Load(null);
        rig.Acquire(1);
        rig.Placed();
        var lease = rig.Machine.Leave(rig.Now).Lease!;
        rig.Revoke();
        while (rig.Effect.Verb != StoreVerb.None)
        {
            _ = rig.Effect.Verb == StoreVerb.Load ? rig.Load(lease, lease.Token.Value) : rig.Placed();
        }

        rig.Load(lease with { Left = TimeSpan.FromSeconds(stored) }, lease.Token.Value);
        Assert.Equal(StoreVerb.Remove, rig.Effect.Verb);
        rig.Failed();
        rig.Now += TimeSpan.FromTicks((long)Math.Round(milliseconds * TimeSpan.TicksPerMillisecond) + ticks);
        rig.Expire();

        Assert.Equal(next, rig.Effect.Verb);
    }

    [Theory]
    [InlineData(0.399, StoreVerb.Load)]
    [InlineData(0.4, StoreVerb.None)]
    public void Try_WhoseObstacleHasEnded_GetsAnotherLoadOnlyUntilItIsOverdue(double after, StoreVerb next)
    {
        var rig = new Rig(manualStore: true, recordsHolders: true);
        rig.Load(null);
        rig.Acquire(1, scope: "a");
        rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 20);
        rig.Load(null, fence: 70, takes: after);

        rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 20);

        Assert.Equal(next, rig.Effect.Verb);
    }

    [Fact]
    public void Waiter_WhoseWritesKeepFailing_LeavesOneLivenessWindowAfterItsLastPoll()
    {
        var window = TimeSpan.FromSeconds(20);
        var rig = new Rig(new() { LivenessWindow = window }, manualStore: true, durable: true);
        rig.Load(null);
        for (var poll = 0; poll < 2; poll++)
        {
            rig.Acquire(1, wait: 600, hold: 0);
            FailStoreUntil(rig, rig.Now + window - Tick);
            Assert.Equal(1, rig.Snapshot().WaiterCount);
        }

        FailStoreUntil(rig, rig.Now + Tick);
        Assert.Equal(0, rig.Snapshot().WaiterCount);
    }

    [Fact]
    public void Permits_AfterEachRefusal_AreRequestedAgainFiftyMillisecondsLater()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Take(1, limit: 2);
        rig.Placed(permits: 1);
        rig.Take(2, limit: 2, wait: 60);

        for (var round = 0; round < 2; round++)
        {
            rig.Freeze(0.01);
            rig.Placed(permits: 1);

            rig.AdvanceTo(rig.Now + TimeSpan.FromMilliseconds(50) - Tick);
            Assert.Equal(StoreVerb.None, rig.Effect.Verb);
            rig.AdvanceTo(rig.Now + Tick);
            Assert.Equal(StoreVerb.Extend, rig.Effect.Verb);
        }
    }

    [Fact]
    public void Reader_OfAHotLock_IsRecordedUntilItsValidityEnds()
    {
        var first = _key.Start();
        for (var request = 100; request <= 200; request++)
        {
            _key.Run(first, rig => rig.Read(request));
        }

        var granted = first.Read(1, ttl: 12).Only(AnswerKind.Granted);
        var end = _key.Now + granted.ValidFor;
        _key.Now += TimeSpan.FromSeconds(0.2);
        _key.Run(first, static rig => rig.Expire());

        Assert.Equal((false, true), (IsOmittedAt(end - TimeSpan.FromMilliseconds(1)), IsOmittedAt(end)));

        bool IsOmittedAt(TimeSpan now) =>
            _key.Store.Load(now).Lease is { } lease && lease.Journal!.Omits(granted.Lease, lease.Left);
    }

    private static void FailStoreUntil(Rig rig, TimeSpan end)
    {
        while (rig.Effect.Verb != StoreVerb.None || rig.Deadline <= end)
        {
            _ = rig.Effect.Verb == StoreVerb.None ? rig.AdvanceTo(TimeMath.Later(rig.Deadline, rig.Now)) : rig.Failed();
        }

        rig.Now = end;
    }

    private void AssertExpectsReadersUntil(Rig rig, TimeSpan end)
    {
        Assert.Equal((true, false), (ExpectsAt(end - Tick), ExpectsAt(end)));

        bool ExpectsAt(TimeSpan now)
        {
            _key.Now = now;
            _key.Run(rig, static each => each.Expire());
            return rig.Machine.Leave(now).OtherReadersFor > TimeSpan.Zero;
        }
    }
}
