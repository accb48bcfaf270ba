using LockActors.Actors.Monitoring;
using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>A silo counts the expiry of a lease that a failed silo has granted, but only if the store shows it.
/// </summary>
public sealed class InheritedExpiryTests : IDisposable
{
    private const int Ttl = 30;

    private readonly SimClock _clock = new();
    private readonly SharedLeaseStore _store;
    private readonly List<ActorTable> _tables = [];
    private readonly ActorTable _grantor;
    private readonly ActorTable _standby;

    public InheritedExpiryTests()
    {
        _store = new(_clock);
        _grantor = NewTable();
        _standby = NewTable();
        _clock.Advance(1);
    }

    public static TheoryData<LockMode, double> Arrivals => new()
    {
        { LockMode.Exclusive, 1 },
        { LockMode.Shared, 1 },
        { LockMode.Semaphore, 1 },

        // The waiter then polls the store after the lease has left it, but before the standby's own deadline.
        { LockMode.Exclusive, Ttl - 1.5 },
        { LockMode.Shared, Ttl - 1.5 },
        { LockMode.Semaphore, Ttl - 1.5 },
    };

    public void Dispose() => _tables.ForEach(static table => table.Dispose());

    [Theory]
    [MemberData(nameof(Arrivals))]
    public async Task Lease_ThatExpiresAheadOfAWaiter_IsCountedOnce(LockMode mode, double arrival)
    {
        await TakeAsync(mode);
        _clock.Advance(arrival);
        _standby.OnSiloFailed();

        await GetAfterAsync(Wait(_standby, mode), Ttl + 3 - arrival);

        Assert.Equal(new LossCounts(1, 0, 0), LossesOf(_standby));
        var events = _standby.Get(Some.Key).Activity()!.Events;
        Assert.Equal(
            [(LockEventKind.Granted, "waiter"), (LockEventKind.Expired, "holder")],
            events.Take(2).Select(static one => (one.Kind, one.Holder)));
    }

    /// <summary>If the standby was silent at the expiry, its own standby has counted that.</summary>
    [Theory]
    [InlineData(5, 1)]
    [InlineData(Ttl - 2, 0)]
    public async Task Lease_AtAStandbyThatWasSilentItself_IsCountedIfThatWasLongBefore(int silenceEnds, int expired)
    {
        await TakeAsync(LockMode.Exclusive);
        _clock.Advance(1);
        _standby.OnSiloFailed();
        var waiting = Wait(_standby, LockMode.Exclusive);
        _clock.Advance(silenceEnds);
        _standby.OnSilenceEnded();

        await GetAfterAsync(waiting, Ttl + 2 - silenceEnds);

        Assert.Equal(new LossCounts(expired, 0, 0), LossesOf(_standby));
    }

    [Fact]
    public async Task Lease_ThatIsOlderThanItsNewSilo_IsCounted()
    {
        await TakeAsync(LockMode.Exclusive);
        _clock.Advance(1);
        var restarted = NewTable();

        await GetAfterAsync(Wait(restarted, LockMode.Exclusive), Ttl + 2);

        Assert.Equal(new LossCounts(1, 0, 0), LossesOf(restarted));
    }

    [Theory]
    [InlineData(LockMode.Exclusive, 10)]
    [InlineData(LockMode.Exclusive, Ttl + 0.5)]
    [InlineData(LockMode.Shared, 10)]
    [InlineData(LockMode.Shared, Ttl + 0.5)]
    [InlineData(LockMode.Semaphore, 10)]
    [InlineData(LockMode.Semaphore, Ttl + 0.5)]
    public async Task Lease_ThatIsRenewedAndReleasedElsewhere_IsNoLoss(LockMode mode, double releasedAt)
    {
        var lease = await TakeAsync(mode);
        _clock.Advance(1);
        _standby.OnSiloFailed();
        var waiting = Wait(_standby, mode);
        _clock.Advance(4);
        await _grantor.Get(Some.Key).RenewAsync(lease, TimeSpan.FromSeconds(Ttl));
        _clock.Advance(releasedAt - 5);
        await _grantor.Get(Some.Key).ReleaseAsync(lease);

        await GetAfterAsync(waiting, 10);

        Assert.Equal(new LossCounts(0, 0, 0), LossesOf(_standby));
    }

    [Fact]
    public async Task Lease_ThatWasReleasedElsewhereWhileNoRequestWaited_IsNoLoss()
    {
        var lease = await TakeAsync(LockMode.Exclusive);
        _clock.Advance(1);
        _standby.OnSiloFailed();
        await _standby.Get(Some.Key).DescribeAsync();
        await _grantor.Get(Some.Key).ReleaseAsync(lease);
        _clock.Advance(Ttl);

        await GetAfterAsync(Wait(_standby, LockMode.Exclusive), 1);

        Assert.Equal(new LossCounts(0, 0, 0), LossesOf(_standby));
    }

    /// <summary>The holder is done before the standby loads its lease, or while the waiter is already there.</summary>
    [Theory]
    [InlineData(false, 0.5)]
    [InlineData(false, 10)]
    [InlineData(true, 0.5)]
    [InlineData(true, 10)]
    public async Task Lease_WhoseHolderWasDone_IsNoLoss(bool hasScope, double doneAt)
    {
        var lease = await TakeAsync(LockMode.Exclusive, hasScope);
        _clock.Advance(0.5);
        _standby.OnSiloFailed();
        var waiting = doneAt > 1 ? Wait(_standby, LockMode.Exclusive) : null;
        _clock.Advance(doneAt - 0.5);

        Assert.Equal(LetExpireOutcome.Noted, await _grantor.Get(Some.Key).LetExpireAsync(lease, null, default));
        await GetAfterAsync(waiting ?? Wait(_standby, LockMode.Exclusive), Ttl + 3 - doneAt);

        Assert.Equal(new LossCounts(0, 0, 0), LossesOf(_standby));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lease_WhoseHolderWasDoneAtAStandby_LastsNoLongerAndIsNoLoss(bool hasScope)
    {
        var lease = await TakeAsync(LockMode.Exclusive, hasScope);
        _clock.Advance(1);
        await _standby.Get(Some.Key).LetExpireAsync(lease, null, default);
        Assert.Equal(TimeSpan.FromSeconds(Ttl - 1), (await _store.LoadAsync(Some.Key)).Lease!.Left);
        var next = NewTable();

        await GetAfterAsync(Wait(next, LockMode.Exclusive), Ttl + 3);

        Assert.Equal(new LossCounts(0, 0, 0), LossesOf(next));
    }

    /// <summary>Such a process records no holds, so the silo cannot tell whether those of a scope were done.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lease_WhoseHolderWasDoneOutsideSilos_IsNoLossAtANewSilo(bool hasScope)
    {
        var outside = NewTable(isLocalService: true, recordsHolders: false);
        var lease = await TakeAsync(LockMode.Exclusive, hasScope, outside);
        _clock.Advance(1);
        var silo = NewTable();
        var waiting = Wait(silo, LockMode.Exclusive);
        _clock.Advance(9);

        await outside.Get(Some.Key).LetExpireAsync(lease, null, default);
        await GetAfterAsync(waiting, Ttl);

        Assert.Equal(new LossCounts(0, 0, 0), LossesOf(silo));
    }

    [Fact]
    public async Task Lease_OfAScopeWithAHoldThatWasNotDone_IsCounted()
    {
        var outer = Request(LockMode.Exclusive, "holder") with { ReentrancyScope = ReentrancyScope.New() };
        var actor = _grantor.Get(Some.Key);
        var lease = (await actor.AcquireAsync(outer)).Grant!.LeaseId;
        await actor.AcquireAsync(outer with { Id = RequestId.New() });
        await actor.LetExpireAsync(lease, outer.Id, default);
        _clock.Advance(1);
        _standby.OnSiloFailed();

        await GetAfterAsync(Wait(_standby, LockMode.Exclusive), Ttl + 2);

        Assert.Equal(new LossCounts(1, 0, 0), LossesOf(_standby));
    }

    /// <summary>Its process may let it expire on purpose, and counts a loss by itself.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lease_OfAnotherProcessOnTheStore_IsNotCounted(bool isWaiterOutsideSilos)
    {
        await TakeAsync(LockMode.Exclusive);
        _clock.Advance(1);
        var table = isWaiterOutsideSilos ? NewTable(isLocalService: true) : _standby;

        await GetAfterAsync(Wait(table, LockMode.Exclusive), Ttl + 2);

        Assert.Equal(new LossCounts(0, 0, 0), LossesOf(table));
    }

    private static LockRequest Request(LockMode mode, string holder) => new()
    {
        Id = RequestId.New(),
        Holder = holder,
        Mode = mode,
        Limit = mode == LockMode.Semaphore ? 1 : 0,
        Ttl = TimeSpan.FromSeconds(Ttl),
    };

    private static Task<AcquireReply> Wait(ActorTable table, LockMode held) => table.Get(Some.Key).AcquireAsync(
        Request(held == LockMode.Shared ? LockMode.Exclusive : held, "waiter") with { Wait = TimeSpan.FromMinutes(2) })
        .AsTask();

    private static LossCounts LossesOf(ActorTable table) => table.Monitor.Overview([]).Losses;

    private async Task<LeaseId> TakeAsync(LockMode mode, bool hasScope = false, ActorTable? table = null)
    {
        var request = Request(mode, "holder") with { ReentrancyScope = hasScope ? ReentrancyScope.New() : default };
        return (await (table ?? _grantor).Get(Some.Key).AcquireAsync(request)).Grant!.LeaseId;
    }

    private async Task GetAfterAsync(Task<AcquireReply> waiting, double seconds)
    {
        _clock.Advance(seconds);
        Assert.Equal(LockOutcome.Granted, (await waiting.Soon()).Outcome);
    }

    private ActorTable NewTable(bool isLocalService = false, bool recordsHolders = true)
    {
        _tables.Add(new(LockLimits.Default, _store, LockActor.Memory, _clock, new ProcessMonitor(_clock))
        {
            Service = 1,
            RecordsHolders = recordsHolders,
            IsLocalService = isLocalService,
        });
        return _tables[^1];
    }
}
