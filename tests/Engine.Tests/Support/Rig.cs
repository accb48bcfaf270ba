using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Drives one machine: numbers requests, calls and leases, keeps the time, and plays a store that makes every
/// change at once, or waits to be told (<c>manualStore</c>). The first load always waits for <see cref="Load"/>. A
/// request and the lease it brings have the same number.</summary>
internal sealed class Rig
{
    private readonly List<Answer> _answers = [];
    private readonly LockLimits _limits;
    private readonly bool _manualStore;
    private long _calls;

    /// <summary>Until when the store has a lease, by the writes that it has accepted and the loads that it has served.
    /// </summary>
    private TimeSpan _storedUntil;

    public Rig(
        LockLimits? limits = null, bool manualStore = false, long fence = 0, bool durable = false,
        bool sharesReaders = false, bool takesTurns = false, bool recordsHolders = false, bool writesFirst = false)
    {
        _limits = limits ?? LockLimits.Default;
        var mode = (durable, recordsHolders, sharesReaders) switch
        {
            (_, true, _) => StoreMode.SiloWithJournals,
            (false, _, _) => StoreMode.InMemory,
            (_, _, true) => StoreMode.LocalService,
            _ => StoreMode.Silo,
        };
        Machine = new LockMachine(mode, _limits, new FencingToken(fence), writesFirst)
        {
            SharesReaders = sharesReaders,
            MayHaveRemoteCallers = true,
            Turn = takesTurns ? new() : null,
        };
        _manualStore = manualStore;
    }

    public LockMachine Machine { get; set; }

    public TimeSpan Now { get; set; } = TimeSpan.FromSeconds(1000);

    /// <summary>The wall clock runs with the time and may be stepped away from it.</summary>
    public TimeSpan WallStep { get; set; }

    public TimeSpan Deadline { get; private set; } = Decision.NoDeadline;

    /// <summary>The change that the store is asked for and has not answered.</summary>
    public StoreEffect Effect { get; private set; }

    /// <summary>What the store says at the end of a turn.</summary>
    public bool IsWantedElsewhere { get; set; } = true;

    public long LastCall => _calls;

    /// <summary>The events that the machine reported for the log and the metrics.</summary>
    public List<Fact> Facts { get; } = [];

    public Moment Moment => new(Now, (Now + WallStep).Ticks / TimeSpan.TicksPerMicrosecond);

    /// <summary>A machine that has loaded its key from a durable store, which answers only when told to.</summary>
    public static Rig OnStore(bool sharesReaders = false)
    {
        var rig = new Rig(manualStore: true, durable: true, sharesReaders: sharesReaders);
        rig.Load(null);
        return rig;
    }

    /// <summary>An exclusive lease that another process has stored.</summary>
    public static RestoredLease Foreign { get; } =
        new() { Lease = Some.Lease(7), Request = Some.Request(7), Token = new(70), Left = TimeSpan.FromSeconds(20) };

    public LockSnapshot Snapshot() => Machine.Snapshot(Some.Key, Now, withWaiters: true);

    public Answer[] Acquire(
        int request, double wait = 0, double? hold = null, double ttl = 30, string? scope = null, int block = 1,
            bool confirm = false,
        int? lease = null, double waited = 0, LockMode mode = LockMode.Exclusive, int limit = 0, int permits = 1,
        LeaseId raises = default, object? keeper = null)
    {
        var asked = new LockRequest
        {
            Id = Some.Request(request),
            ReentrancyScope = scope is null ? default : Some.Scope(scope),
            Mode = mode,
            Limit = limit,
            Permits = permits,
            Raises = raises,
            Ttl = TimeSpan.FromSeconds(ttl),
            Wait = TimeSpan.FromSeconds(wait),
            Hold = TimeSpan.FromSeconds(hold ?? wait),
            TokenBlock = block,
            NeedsConfirm = confirm,
            WaitedFor = TimeSpan.FromSeconds(waited),
            Caller = keeper,
            MayKeep = keeper is not null,
        };
        return Follow(Machine.Acquire(NextCall(), asked, Some.Lease(lease ?? request), Moment));
    }

    public Answer[] Acquire(LockRequest request, LeaseId? lease = null) =>
        Follow(Machine.Acquire(NextCall(), request, lease ?? Some.LeaseOf(request.Id), Moment));

    public Answer[] Read(int request, double wait = 0, double ttl = 30, string? scope = null) =>
        Acquire(request, wait, ttl: ttl, scope: scope, mode: LockMode.Shared);

    public Answer[] Take(int request, int limit, int permits = 1, double wait = 0, double ttl = 30) => Acquire(
        request, wait, ttl: ttl, mode: LockMode.Semaphore, limit: limit, permits: permits);

    public Answer[] Upgrade(Answer reader, int request, double wait = 0) => Acquire(
        request, wait, mode: LockMode.Upgradeable, raises: reader.Lease);

    public Answer[] Renew(LeaseId lease, double ttl = 30) =>
        Follow(Machine.Renew(NextCall(), lease, TimeSpan.FromSeconds(ttl), Moment));

    public Answer[] Resume(LeaseId lease, HolderName name = default, int limit = 0) =>
        Follow(Machine.Resume(NextCall(), lease, TimeSpan.FromSeconds(30), name, Moment, limit));

    public Answer[] Release(LeaseId lease, RequestId? hold = null) =>
        Follow(Machine.Release(NextCall(), lease, hold, Moment));

    public Answer[] Detach(CallId call, int request) => Follow(Machine.Detach(call, Some.Request(request), Moment));

    public Answer[] DetachServed(int request) => Follow(Machine.DetachServed(Some.Request(request), Moment));

    public Answer[] Confirm(int lease) => Confirm(Some.Lease(lease));

    public Answer[] Confirm(LeaseId lease) => Follow(Machine.Confirm(NextCall(), lease, Moment));

    public Answer[] Confirm(LeaseId lease, RequestId hold) =>
        Follow(Machine.Confirm(NextCall(), lease, new Confirmation(hold), Moment));

    public Answer[] Renew(int lease, double ttl = 30) =>
        Follow(Machine.Renew(NextCall(), Some.Lease(lease), TimeSpan.FromSeconds(ttl), Moment));

    public Answer[] Release(int lease, int? hold = null) => Follow(Machine.Release(
        NextCall(), Some.Lease(lease), hold is { } number ? Some.Request(number) : null, Moment));

    public Answer[] LetExpire(LeaseId lease, int? hold = null) => Follow(Machine.LetExpire(
        NextCall(), lease, hold is { } number ? Some.Request(number) : null, Moment));

    public Answer[] Cancel(int request, CancelReason reason = CancelReason.Cancelled) =>
        Follow(Machine.Cancel(NextCall(), Some.Request(request), reason, Moment));

    public Answer[] Revoke(FencingToken? token = null) => Follow(Machine.Revoke(NextCall(), token, Moment));

    public Answer[] RepeatRevoke(FencingToken token) =>
        Follow(Machine.RepeatRevoke(NextCall(), token, Moment, new()));

    public Answer[] Drain() => Follow(Machine.Drain(Moment));

    public Answer[] Reclaim() => Follow(Machine.Reclaim(Moment));

    public Answer[] OutsideEnded() => Follow(Machine.OutsideEnded(Moment));

    public Answer[] WantedElsewhere() => Follow(Machine.WantedElsewhere(Moment));

    public Answer[] Expire() => Follow(Machine.Expire(Moment));

    /// <summary>The store answers a load after <paramref name="takes"/> seconds. If the machine has not requested one,
    /// it is made to, as by a grain that activates.</summary>
    public Answer[] Load(RestoredLease? lease, long fence = 0, double takes = 0)
    {
        if (Effect.Verb == StoreVerb.None)
        {
            Assert.Empty(Follow(Machine.Inquire(default, new LoadRequest(), Moment)));
        }

        Assert.Equal(StoreVerb.Load, Effect.Verb);
        TakeEffect();
        Freeze(takes);
        NoteStored(lease?.Left ?? default);
        var answers = Follow(Machine.StoreLoaded(lease is null ? [] : [lease], new FencingToken(fence), Moment));
        return Array.FindAll(answers, static answer => answer.Kind != AnswerKind.Loaded);
    }

    /// <summary>The store answers a load with the leases of several lock services.</summary>
    public Answer[] LoadShared(params RestoredLease[] leases)
    {
        Assert.Equal(StoreVerb.Load, Effect.Verb);
        TakeEffect();
        return Follow(Machine.StoreLoaded(leases, leases[0].Token, Moment));
    }

    /// <summary>The key goes to another process, where the store tells of the lease that is held, unless it forgot
    /// it.</summary>
    public Answer[] Migrate(double seconds = 0, double clocksDiffer = 0, bool storeLostData = false)
    {
        var left = Leave();
        Now += TimeSpan.FromSeconds(seconds + clocksDiffer);
        TakeOver(left);
        var stored = left.Lease is { } lease ? lease with { Left = lease.Left - TimeSpan.FromSeconds(seconds) } : null;
        return storeLostData ? Load(null) : Load(stored, left.Fence.Value);
    }

    /// <summary>The first half of a migration.</summary>
    public LeftKey Leave()
    {
        Follow(Machine.Drain(Moment, movesOn: true));
        return Machine.Leave(Now);
    }

    /// <summary>The second half: a new machine takes over, and has not loaded the key yet.</summary>
    public void TakeOver(LeftKey left)
    {
        Effect = default;
        Machine = new LockMachine(StoreMode.Silo, _limits);
        Follow(Machine.TakeOver(left, Moment));
        foreach (var request in left.Waiting)
        {
            Follow(Machine.Acquire(default, request, Some.LeaseOf(request.Id), Moment));
        }
    }

    public Answer[] Placed(bool othersWait = false, int permits = 0, long joined = 0, long fence = 0)
    {
        AcceptEffect();
        return Follow(Machine.StoreDone(Moment, new(joined), othersWait, permits, new(fence)));
    }

    public Answer[] ExtendedForHoldersOnly()
    {
        AcceptEffect();
        return Follow(Machine.StoreDone(Moment, default, othersWait: false, 0, default, admitsNoHolder: true));
    }

    /// <summary>The store gives the write all the permits and tokens that it asks for.</summary>
    public Answer[] PlacedInFull() =>
        Placed(permits: Effect.Batch?.Quotas.LastOrDefault() ?? 0, fence: Effect.LastToken.Value);

    public Answer[] Refused(StoreRefusalKind kind, double heldFor = 0, long fence = 0)
    {
        TakeEffect();
        return Follow(Machine.StoreRefused(
            new StoreRefusal(kind, TimeSpan.FromSeconds(heldFor), new FencingToken(fence)), Moment));
    }

    /// <summary>Refuses a grant for a key that no load shows, and again after the load that follows.</summary>
    public void RefusedForThirdParty(double heldFor = 20)
    {
        Refused(StoreRefusalKind.HeldByOther, heldFor);
        Load(null);
        Refused(StoreRefusalKind.HeldByOther, heldFor);
    }

    /// <summary>A store serves the call that the machine is waiting for.</summary>
    public Answer[] AnswerFrom(SimLeaseStore store)
    {
        if (Effect.Verb == StoreVerb.Load)
        {
            var state = store.Load(Now);
            return Load(state.Lease, state.Fence.Value);
        }

        var reply = store.Apply(Effect, Now);
        if (reply.Outcome == StoreOutcome.Done)
        {
            return Placed();
        }

        TakeEffect();
        return Follow(Machine.StoreRefused(reply.Refusal, Moment));
    }

    public Answer[] Failed()
    {
        TakeEffect();
        return Follow(Machine.StoreFailed(Moment));
    }

    /// <summary>Lets time pass as the simplest driver would: it calls <see cref="LockMachine.Expire"/> at each
    /// deadline, and does nothing else.</summary>
    public Answer[] Advance(double seconds) => AdvanceTo(Now + TimeSpan.FromSeconds(seconds));

    public Answer[] AdvanceTo(TimeSpan target)
    {
        var answers = new List<Answer>();
        for (var turns = 0; Deadline <= target; turns++)
        {
            Assert.True(turns < 10_000, $"10,000 turns without coming past {Now}: the machine makes no progress.");
            Now = Deadline > Now ? Deadline : Now;
            answers.AddRange(Expire());
        }

        Now = target;
        return [.. answers];
    }

    /// <summary>Lets time pass while the store confirms every verification of the lease, until the machine requests
    /// something else.</summary>
    public void AdvanceWhileStored(double seconds)
    {
        var target = Now + TimeSpan.FromSeconds(seconds);
        while (Deadline <= target && Effect.Verb == StoreVerb.None)
        {
            AdvanceTo(Deadline);
            if (Effect is { Verb: StoreVerb.Extend, Ttl.Ticks: 0 })
            {
                Placed();
            }
        }

        Now = target;
    }

    /// <summary>Time passes without a call: the process is paused.</summary>
    public void Freeze(double seconds) => Now += TimeSpan.FromSeconds(seconds);

    private CallId NextCall() => new(++_calls);

    private void TakeEffect()
    {
        Assert.NotEqual(StoreVerb.None, Effect.Verb);
        Effect = default;
    }

    private void AcceptEffect()
    {
        _storedUntil = Effect.Verb is StoreVerb.Place or StoreVerb.Replace || Effect.Shortens ? Now : _storedUntil;
        NoteStored(Effect.Ttl);
        TakeEffect();
    }

    private void NoteStored(TimeSpan left) =>
        _storedUntil = TimeMath.Later(_storedUntil, Now + TimeMath.Earlier(left, LockLimits.HighestTtl));

    private void CheckThatStoreCovers(Answer answer) => Assert.True(
        answer.Kind is not (AnswerKind.Granted or AnswerKind.Renewed)
            || answer.CountedFrom + answer.ValidFor <= _storedUntil,
        "A holder was told a validity that outlasts the lease in the store.");

    private Answer[] Follow(Decision decision)
    {
        _answers.Clear();
        while (true)
        {
            _answers.AddRange(decision.Answers);
            Array.ForEach([.. decision.Answers], CheckThatStoreCovers);
            Facts.AddRange(decision.Facts);
            Deadline = decision.Deadline;
            if (decision.Effect.Verb == StoreVerb.None)
            {
                return [.. _answers];
            }

            Assert.Equal(StoreVerb.None, Effect.Verb);
            Effect = decision.Effect;
            if (_manualStore || Machine.AwaitsRestore)
            {
                return [.. _answers];
            }

            var isLoad = Effect.Verb == StoreVerb.Load;
            var othersWait = Effect.EndsTurn && IsWantedElsewhere;
            AcceptEffect();
            decision = isLoad ? LoadWhatIsHeld() : Machine.StoreDone(Moment, othersWait: othersWait);
        }
    }

    /// <summary>A store that has made every change has the lease that the machine holds.</summary>
    private Decision LoadWhatIsHeld() =>
        Machine.StoreLoaded(Machine.Leave(Now).Lease is { } lease ? [lease] : [], Machine.Fence, Moment);
}
