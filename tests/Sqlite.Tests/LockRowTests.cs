using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Sqlite.Tests;

/// <summary>The rules by which a lock's row changes, without a file.</summary>
public sealed class LockRowTests
{
    private static readonly TimeSpan Start = TimeSpan.FromHours(1);
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(10);
    private static readonly Guid Here = Some.Request(101).Value;
    private static readonly Guid There = Some.Request(102).Value;
    private static readonly Guid Elsewhere = Some.Request(103).Value;

    private readonly LockRow _row = new();

    [Theory]
    [InlineData(7, StoreOutcome.Refused)]
    [InlineData(8, StoreOutcome.Done)]
    public void Place_OnAFreeLock_NeedsATokenAboveTheFencingCounter(long token, StoreOutcome outcome)
    {
        _row.Fence = 7;

        Assert.Equal(outcome, Place(Exclusive(1, token)).Outcome);
    }

    [Fact]
    public void Place_OfTheSameLeaseAgain_ReplacesItUnlessAnotherActivationHasClaimedIt()
    {
        Place(Exclusive(1, token: 1));
        Assert.Equal(StoreReply.Done, Place(Exclusive(1, token: 2)));
        Assert.Single(_row.Leases);

        Extend(Exclusive(1, token: 2) with { MoreTokens = 1 });
        Assert.Equal(StoreRefusalKind.HeldByOther, Place(Exclusive(1, token: 9)).Refusal.Kind);
    }

    [Theory]
    [InlineData(0, 10, StoreOutcome.Done)]
    [InlineData(1, 10, StoreOutcome.Done)]
    [InlineData(2, 10, StoreOutcome.Refused)]
    [InlineData(1, 9.9, StoreOutcome.Refused)]
    public void Place_OverAnOldLease_NeedsItAsItWasLeft(int epoch, double leftAtMost, StoreOutcome outcome)
    {
        Place(Exclusive(1, token: 1));

        var reply = Place(Exclusive(2, token: 2) with
        {
            Old = Some.Lease(1),
            OldEpoch = epoch,
            OldLeftAtMost = TimeSpan.FromSeconds(leftAtMost),
        });

        Assert.Equal(outcome, reply.Outcome);
        Assert.Equal([Some.Lease(outcome == StoreOutcome.Done ? 2 : 1)], Leases());
    }

    [Fact]
    public void Place_ThatLosesToAnOlderWaiter_StillRemovesTheReleasedLease()
    {
        Place(Exclusive(1, token: 1));
        _row.Enter(There, waited: TimeSpan.FromSeconds(1), Start);
        _row.IsChanged = false;

        var reply = Place(Exclusive(2, token: 2) with { Old = Some.Lease(1), OldLeftAtMost = Ttl });

        Assert.Equal(StoreRefusalKind.HeldByOther, reply.Refusal.Kind);
        Assert.Equal(StoreWaitQueue.MaxPollInterval, reply.Refusal.HeldFor);
        Assert.Empty(_row.Leases);
        Assert.True(_row.IsChanged);
    }

    [Fact]
    public void Place_OverAReleasedSharedLease_IsNoUpgradeAndLosesToAnOlderWaiter()
    {
        Place(Shared(1, token: 1));
        _row.Enter(There, waited: TimeSpan.FromSeconds(1), Start);

        var reply = Place(Exclusive(2, token: 2) with { Old = Group(1), OldLeftAtMost = Ttl });

        Assert.Equal(StoreRefusalKind.HeldByOther, reply.Refusal.Kind);
        Assert.Empty(_row.Leases);
        Assert.True(_row.IsChanged);
    }

    [Fact]
    public void Place_ByTheOldestWaiter_TakesItOutOfTheQueue()
    {
        var waited = TimeSpan.FromSeconds(2);
        _row.Enter(Here, waited, Start);
        _row.Enter(There, waited, Start);

        Assert.Equal(StoreReply.Done, Place(Exclusive(1, token: 1) with { WaitedFor = waited }));

        Assert.Equal([There], Queue());
    }

    [Fact]
    public void Place_OfASecondReader_JoinsTheTokenOfTheFirstAndIssuesNone()
    {
        Assert.Equal(StoreReply.Done, Place(Shared(1, token: 5)));

        var joined = Place(Shared(2, token: 9));

        Assert.Equal((new FencingToken(5), 5, 5), (joined.Joined, _row.Token, _row.Fence));
    }

    [Fact]
    public void Place_BehindReaders_LearnsWhenTheLastOfThemExpires()
    {
        Place(Shared(1, token: 1));
        Place(Shared(2, token: 2) with { Ttl = 2 * Ttl });

        Assert.Equal(2 * Ttl, Place(Exclusive(3, token: 3)).Refusal.HeldFor);
    }

    [Fact]
    public void Upgrade_OfTheOnlyReader_GoesBeforeWaiters()
    {
        Place(Shared(1, token: 1));
        _row.Enter(There, waited: TimeSpan.FromSeconds(1), Start);

        Assert.Equal(StoreReply.Done, Place(Upgrade(1, token: 2)));
    }

    [Fact]
    public void Upgrade_BesideAnotherReader_IsRefusedAndKeepsItsSharedLease()
    {
        Place(Shared(1, token: 1));
        Place(Shared(2, token: 2));

        Assert.Equal(StoreOutcome.Refused, Place(Upgrade(1, token: 3)).Outcome);

        Assert.Equal([Group(1), Group(2)], Leases());
    }

    [Fact]
    public void Upgrade_OfASharedLeaseThatIsGone_IsRefused() =>
        Assert.Equal(StoreOutcome.Refused, Place(Upgrade(1, token: 1)).Outcome);

    [Fact]
    public void Extend_WithAShorterTtl_NeverShortensTheLease()
    {
        Place(Exclusive(1, token: 1));

        Extend(Exclusive(1, token: 1) with { Ttl = Ttl / 10 });

        Assert.Equal(Ttl, _row.Describe(Start).Lease!.Left);
    }

    [Fact]
    public void Extend_AfterAnotherActivationClaimedTheLease_IsNotRefused()
    {
        Place(Exclusive(1, token: 1));
        Extend(Exclusive(1, token: 1) with { MoreTokens = 1 });

        Assert.Equal(StoreOutcome.Done, Extend(Exclusive(1, token: 1)).Outcome);
    }

    [Fact]
    public void Extend_OfAReenteredLease_RecordsThatForGood()
    {
        Place(Exclusive(1, token: 1));

        foreach (var isReentered in (bool[])[true, true, false])
        {
            Extend(Exclusive(1, token: 1) with { IsReentered = isReentered });
            Assert.True(_row.Describe(Start).Lease!.IsReentered);
        }
    }

    [Fact]
    public void Extend_OfAJoinedReader_KeepsTheTokenOfTheLock()
    {
        Place(Shared(1, token: 5));
        Place(Shared(2, token: 9));

        Extend(Renamed(Shared(2, token: 3)));
        Remove(Shared(1, token: 5));
        Extend(Renamed(Shared(2, token: 3)) with { Old = default });

        Assert.Equal(5, _row.Token);
    }

    [Fact]
    public void Rename_OfTheOnlyLease_GivesItTheNewIdAndToken()
    {
        Place(Shared(1, token: 5));
        var rename = Renamed(Shared(1, token: 6));

        Assert.Equal(StoreOutcome.Done, Extend(rename).Outcome);

        Assert.Equal([rename.Lease], Leases());
        Assert.Equal(6, _row.Token);
    }

    [Fact]
    public void Rename_OfALeaseThatAnotherActivationExtended_IsRefused()
    {
        Place(Shared(1, token: 5));

        var reply = Extend(Renamed(Shared(1, token: 5)) with { OldLeftAtMost = Ttl - TimeSpan.FromTicks(1) });

        Assert.Equal(StoreRefusalKind.HeldByOther, reply.Refusal.Kind);
        Assert.Equal([Group(1)], Leases());
    }

    [Theory]
    [InlineData(4, StoreOutcome.Refused)]
    [InlineData(5, StoreOutcome.Done)]
    public void Rename_OfTheOnlyLease_NeedsEveryTokenThatWasIssued(long token, StoreOutcome outcome)
    {
        Place(Shared(1, token: 5));

        Assert.Equal(outcome, Extend(Renamed(Shared(1, token))).Outcome);
    }

    [Theory]
    [InlineData(0, 5)]
    [InlineData(1, 5)]
    [InlineData(2, 6)]
    public void Remove_RaisesTheFencingCounter_OnlyIfAnotherInstanceCountsTheLease(int unsharedEpoch, long fence)
    {
        Place(Exclusive(1, token: 5));

        Remove(Exclusive(1, token: 5) with { UnsharedEpoch = unsharedEpoch });

        Assert.Equal(fence, _row.Fence);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Remove_OfOneReader_TakesTheOthersOnlyIfAsked(bool withOthers, int left)
    {
        Place(Shared(1, token: 1));
        Place(Shared(2, token: 2));

        Remove(Shared(1, token: 1) with { WithOthers = withOthers });

        Assert.Equal(left, _row.Leases.Count);
    }

    [Fact]
    public void Reply_SaysThatOthersWait_OnlyForAnotherProcess()
    {
        Place(Exclusive(1, token: 1));
        _row.Enter(Here, TimeSpan.Zero, Start);
        Assert.False(Extend(Exclusive(1, token: 1)).OthersWait);

        _row.Leave(Here);
        _row.Enter(There, TimeSpan.Zero, Start);
        Assert.True(Extend(Exclusive(1, token: 1)).OthersWait);
    }

    [Fact]
    public void Enter_OrdersProcessesByTheirOldestWaiter_AndEqualOnesByArrival()
    {
        _row.Enter(Here, waited: TimeSpan.FromSeconds(1), Start);
        _row.Enter(There, waited: TimeSpan.FromSeconds(2), Start);
        _row.Enter(Elsewhere, waited: TimeSpan.FromSeconds(2), Start);

        Assert.Equal([There, Elsewhere, Here], Queue());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Leave_ChangesTheRow_OnlyIfTheProcessWaited(bool waits)
    {
        _row.Enter(waits ? Here : There, TimeSpan.Zero, Start);
        _row.IsChanged = false;

        _row.Leave(Here);

        Assert.Equal(waits, _row.IsChanged);
    }

    [Fact]
    public void Expire_RemovesWaitersAndLeasesAtTheirEnd_AndOnlyThenChangesTheRow()
    {
        var end = Start + (3 * StoreWaitQueue.MaxPollInterval);
        Place(Exclusive(1, token: 1) with { Ttl = end - Start });
        _row.Enter(There, TimeSpan.Zero, Start);
        _row.IsChanged = false;

        _row.Expire(end - TimeSpan.FromTicks(1));
        Assert.False(_row.IsChanged);

        _row.Expire(end);
        Assert.True(_row.IsFree && _row.IsChanged);
    }

    [Fact]
    public void Row_ThatChangesTwice_MustStillBeWritten()
    {
        _row.Enter(Here, TimeSpan.Zero, Start);
        _row.Enter(There, TimeSpan.Zero, Start);

        _row.Leave(Here);
        Assert.True(_row.IsChanged);

        _row.Expire(Start + Ttl);
        Assert.True(_row.IsFree && _row.IsChanged);
    }

    [Theory]
    [InlineData(false, 0, false)]
    [InlineData(false, -1, true)]
    [InlineData(true, 0, true)]
    public void CarryOver_DropsTheWaitersOfAnotherBoot(bool isOtherBoot, int secondsLater, bool isDropped)
    {
        _row.Enter(There, TimeSpan.Zero, Start);

        var isChanged = _row.CarryOver(isOtherBoot, Start + TimeSpan.FromSeconds(secondsLater), wall: 1);

        Assert.Equal((isDropped, isDropped), (isChanged, _row.IsFree));
    }

    private static LeaseId Group(int service) => Some.Lease(service).NewGroup((uint)service, hasPermits: false);

    private static StoreEffect Exclusive(int number, long token) => new()
    {
        Lease = Some.Lease(number),
        Request = Some.Request(number),
        Token = new(token),
        TokenBlock = 1,
        Ttl = Ttl,
    };

    private static StoreEffect Shared(int service, long token) =>
        Exclusive(service, token) with { Lease = Group(service) };

    private static StoreEffect Upgrade(int service, long token) => Exclusive(service, token) with
    {
        Lease = Some.Lease(service).In(Group(service), permits: 1),
        Old = Group(service),
        OldLeftAtMost = Ttl,
    };

    /// <summary>The extension by which the next process of a lock service takes over its shared lease.</summary>
    private static StoreEffect Renamed(StoreEffect shared) =>
        shared with { Lease = shared.Lease.OfNextProcess(1), Old = shared.Lease, OldLeftAtMost = Ttl };

    private StoreReply Place(StoreEffect effect) => _row.Place(effect, Here, Start);

    private StoreReply Extend(StoreEffect effect) => _row.Extend(effect, Here, Start);

    private void Remove(StoreEffect effect) =>
        Assert.Equal(StoreOutcome.Done, _row.Remove(effect with { OldLeftAtMost = Ttl }, Here, Start).Outcome);

    private IEnumerable<LeaseId> Leases() => _row.Leases.Select(stored => stored.Lease);

    private IEnumerable<Guid> Queue() => _row.Line.Select(waiting => waiting.Process);
}
