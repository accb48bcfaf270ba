using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Which replies of the store show that a lease has ended, at the limits of each comparison. The lease has
/// the fencing token 100, which is also its fencing counter.</summary>
public sealed class LeaseComparerTests
{
    private static readonly RestoredLease Stored =
        new() { Lease = Some.Lease(1), Token = new(100), Left = TimeSpan.FromSeconds(10) };

    [Theory]
    [InlineData(false, 99, false)]
    [InlineData(false, 100, true)]
    [InlineData(true, 100, false)]
    [InlineData(true, 101, true)]
    public void MissingLease_HasEnded_IfTheCounterShowsIt(bool isInherited, long fence, bool hasEnded) =>
        Assert.Equal(hasEnded, LeaseComparer.OfMissing(Loaded(isInherited), new(fence)).ShowsEnd);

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

        var evidence = LeaseComparer.OfRefusedVerification(Loaded(isInherited: true), refusal, hasJournals: true);

        Assert.Equal((EvidenceKind.NotVerified, hasEnded), (evidence.Kind, evidence.ShowsEnd));
    }

    [Theory]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void Upgrade_WhosePlaceAnotherLeaseHas_IsLoadedOnlyIfRecoveredWithJournals(
        bool isInherited, bool hasJournals, bool isLoaded)
    {
        var upgrade = Loaded(isInherited);
        upgrade.Epoch = Epoch.OfUpgrade;

        var evidence = LeaseComparer.OfRefusedVerification(upgrade, new(StoreRefusalKind.HeldByOther), hasJournals);

        Assert.Equal(isLoaded ? EvidenceKind.OtherLease : EvidenceKind.NotVerified, evidence.Kind);
    }

    [Theory]
    [InlineData(100, 10, false)]
    [InlineData(101, 10, true)]
    [InlineData(101, 0, false)]
    public void Scope_HasOtherHolds_IfItsStoredLeaseHasALaterTokenAndTimeLeft(long token, int left, bool hasOthers)
    {
        var found = Stored with { Token = new(token), Left = TimeSpan.FromSeconds(left) };
        var comparer = new LeaseComparer(Loaded(isInherited: false), [found], found.Token, StoreCallPurpose.None)
        {
            Service = 1,
            Store = new(),
            Ended = null,
        };

        Assert.Equal(hasOthers, comparer.OfExclusive(hasScope: true).Kind == EvidenceKind.OtherHolds);
    }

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
