using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Which replies of the store show that a lease has ended, at the limits of each comparison. The lease has
/// the fencing token 100, which is also its fencing counter.</summary>
public sealed class LeaseComparerTests
{
    private const uint Service = 1;

    private static readonly LeaseId Group = Some.Lease(1).NewGroup(Service, hasPermits: false);

    private static readonly RestoredLease Stored =
        new() { Lease = Some.Lease(1), Token = new(100), Left = TimeSpan.FromSeconds(10) };

    [Theory]
    [InlineData(false, 99, false)]
    [InlineData(false, 100, true)]
    [InlineData(true, 100, false)]
    [InlineData(true, 101, true)]
    public void MissingLease_HasEnded_IfTheCounterShowsIt(bool isInherited, long fence, bool hasEnded) =>
        Assert.Equal(hasEnded, LeaseComparer.OfMissing(Loaded(isInherited), new(fence)).ShowsEnd);

    /// <summary>A store that has the counter of the claim has not lost the lease that the claim has extended.</summary>
    [Fact]
    public void InheritedLease_ThatIsMissingBesideTheCounterOfItsUnansweredClaim_HasEnded()
    {
        var lease = Loaded(isInherited: true);
        lease.OnMayBeExtended(lease.Verification() with { Fence = new(101) });

        Assert.Equal(101, lease.StoredFence);
        Assert.True(LeaseComparer.OfMissing(lease, new(101)).ShowsEnd);
    }

    [Theory]
    [InlineData(StoreRefusalKind.HeldByOther, 0, true)]
    [InlineData(StoreRefusalKind.HeldByOther, 99, false)]
    [InlineData(StoreRefusalKind.HeldByOther, 100, true)]
    [InlineData(StoreRefusalKind.Absent, 100, false)]
    [InlineData(StoreRefusalKind.Absent, 101, true)]
    public void InheritedLease_ThatIsNotVerified_HasEndedUnlessTheStoreMayHaveLostIt(
        StoreRefusalKind kind, long fence, bool hasEnded)
    {
        var refusal = new StoreRefusal(kind, Fence: new(fence));

        var evidence = LeaseComparer.OfRefusedVerification(Loaded(isInherited: true), refusal, isOnSilo: true);

        Assert.Equal((EvidenceKind.NotVerified, hasEnded), (evidence.Kind, evidence.ShowsEnd));
    }

    [Theory]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void Upgrade_WhosePlaceAnotherLeaseHas_IsLoadedOnlyIfRecoveredOnASilo(
        bool isInherited, bool isOnSilo, bool isLoaded)
    {
        var upgrade = Loaded(isInherited);
        upgrade.Epoch = Epoch.OfUpgrade;

        var evidence = LeaseComparer.OfRefusedVerification(upgrade, new(StoreRefusalKind.HeldByOther), isOnSilo);

        Assert.Equal(isLoaded ? EvidenceKind.OtherLease : EvidenceKind.NotVerified, evidence.Kind);
    }

    [Theory]
    [InlineData(100, 10, false)]
    [InlineData(101, 10, true)]
    [InlineData(101, 0, false)]
    public void Scope_HasOtherHolds_IfItsStoredLeaseHasALaterTokenAndTimeLeft(long token, int left, bool hasOthers)
    {
        var found = Stored with { Token = new(token), Left = TimeSpan.FromSeconds(left) };
        var comparer = Compare(Loaded(isInherited: false), found);

        Assert.Equal(hasOthers, comparer.OfExclusive(hasScope: true).Kind == EvidenceKind.OtherHolds);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void Extension_ThatIsRefusedForNoVisibleReason_IsRetriedTwice(int refusals, bool isRetried)
    {
        var found = Stored with { Lease = Group };

        var evidence = Compare(Granted(Group), found, StoreCallPurpose.Renew, refusals).OfShared(recorder: null);

        Assert.Equal(isRetried ? EvidenceKind.ObstacleGone : EvidenceKind.GoneAtExtension, evidence.Kind);
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    [InlineData(false, false, true)]
    public void Upgrade_ThatIsStored_SucceedsTheReadLock_UnlessItsUndoingIsStillToBeWritten(
        bool isBeingUndone, bool wasExtensionRefused, bool isSuccessor)
    {
        var upgrade = Stored with { Lease = Some.Lease(2).In(Group, permits: 2) };
        var lease = Granted(Group);
        lease.Former = isBeingUndone ? upgrade.Lease : default;
        var comparer = Compare(lease, upgrade, wasExtensionRefused ? StoreCallPurpose.Renew : StoreCallPurpose.None);

        Assert.Equal(isSuccessor, comparer.OfShared(recorder: null).Kind == EvidenceKind.Successor);
    }

    [Theory]
    [InlineData(true, 100, false)]
    [InlineData(true, 101, true)]
    [InlineData(false, 101, false)]
    public void SharedLease_WithALaterToken_SucceedsOnlyOneThatIsNotClaimed(
        bool isRecovered, long token, bool isSuccessor)
    {
        var found = Stored with { Lease = Group };
        var lease = isRecovered ? new(found, found.Token, LockLimits.Default, default, default) : Granted(Group);

        var evidence = Compare(lease, found with { Token = new(token) }).OfShared(recorder: null);

        Assert.Equal(isSuccessor, evidence.Kind == EvidenceKind.Successor);
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(6, true)]
    public void SharedLease_UnderTheSameId_IsASuccessorIfItsJournalIsLater(long version, bool isSuccessor)
    {
        var recorder = new HolderRecorder();
        var commit = new JournalCommit { Lease = Group, Version = version };
        recorder.OnLoaded(StoredJournal.WithoutHolders(commit with { Version = 4 }, Stored.Left));
        var first = Waiter.Rent(default, new() { Id = Some.Request(1) }, Some.Lease(1), service: 0, now: default);
        recorder.Begin(first, new() { Lease = Group }, now: default);
        var found = Stored with { Lease = Group, Journal = StoredJournal.WithoutHolders(commit, Stored.Left) };

        Assert.Equal(isSuccessor, Compare(Granted(Group), found).OfShared(recorder).Kind == EvidenceKind.Successor);
    }

    [Theory]
    [InlineData(99, true, Service, true)]
    [InlineData(100, true, Service, false)]
    [InlineData(99, true, Service + 1, false)]
    [InlineData(99, false, Service, false)]
    public void Restore_OfAnUpgrade_RemovesOnlyItsOwnEarlierReadLock(
        long token, bool isShared, uint service, bool isOutdated)
    {
        var group = Some.Lease(1).NewGroup(service, hasPermits: false);
        var lease = Granted(Some.Lease(2).In(group, permits: 2));
        lease.On(LeaseEvent.DataLost);
        var found = Stored with { Lease = isShared ? group : Some.Lease(3).In(group, permits: 2), Token = new(token) };

        var evidence = Compare(lease, found, StoreCallPurpose.Renew).OfExclusive(hasScope: false);

        Assert.Equal(isOutdated ? EvidenceKind.OutdatedLease : EvidenceKind.GoneAtExtension, evidence.Kind);
    }

    private static LeaseComparer Compare(
        Lease lease, RestoredLease found, StoreCallPurpose refused = StoreCallPurpose.None, int refusals = 0) =>
        new(lease, [found], found.Token, refused)
        {
            Service = Service,
            Store = new() { Refusals = refusals },
            Ended = null,
        };

    private static Lease Granted(LeaseId id) =>
        new(new() { Lease = id, Token = Stored.Token, TokenBlock = 1 }, isPrivate: false, default, default);

    private static Lease Loaded(bool isInherited)
    {
        var lease = new Lease(Stored, Stored.Token, LockLimits.Default, askedAt: default, now: default);
        if (isInherited)
        {
            lease.On(LeaseEvent.HandedOver);
        }

        return lease;
    }
}
