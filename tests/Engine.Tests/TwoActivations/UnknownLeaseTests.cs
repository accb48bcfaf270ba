namespace LockActors.Engine.Tests;

/// <summary>The store has a lease that the machine has not seen yet, and that may be the caller's own.</summary>
public class UnknownLeaseTests : GrainAndStandby
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Try_ThatAnotherActivationHasJustGranted_GetsTheSameGrant(bool recordsHolders)
    {
        var (grain, standby) = (Key.Start(recordsHolders), Key.Start(recordsHolders));
        grain.Load(null);
        var first = Acquire(standby, Request(1));

        var again = Acquire(grain, Request(1));

        Assert.Equal((AnswerKind.Granted, first.Lease), (again.Kind, again.Lease));
    }

    [Fact]
    public void Try_ThatIsRepeatedBehindTheWaitersOfAMigratedKey_GetsTheSameGrant()
    {
        var lease = Hold(Grain, Request(1));
        Acquire(Grain, Request(2) with { Wait = TimeSpan.FromSeconds(9), Hold = TimeSpan.Zero });
        var next = Key.Start();
        next.TakeOver(Grain.Leave());

        var again = Key.Run(next, static rig => rig.Acquire(1)).To(1, AnswerKind.Granted);

        Assert.Equal(lease, again.Lease);
    }

    [Fact]
    public void Try_BehindAWaiterForARecoveredLease_IsRefusedWithoutTheStore()
    {
        Hold(Grain, Request(1));
        Key.Run(Standby, static rig => rig.Acquire(2, wait: 9));

        Standby.Acquire(3).Only(AnswerKind.Busy);
    }

    [Fact]
    public void Try_ThatMeetsTwoLeasesOfItsScopeInTurn_Reenters()
    {
        var first = Hold(Standby, InScope(1));
        Grain.Now = Key.Now;
        Grain.Acquire(InScope(3));
        Grain.AnswerFrom(Key.Store);
        Release(Standby, first, 1);
        Grain.AnswerFrom(Key.Store);
        var second = Hold(Standby, InScope(2));

        Assert.Equal(second, Key.Run(Grain, static _ => []).To(3, AnswerKind.Granted).Lease);
    }

    [Fact]
    public void Try_BehindAWaiterThatItMayJoin_IsNotRefusedForALeaseThatHasEndedElsewhere()
    {
        var lease = Hold(Grain, Request(1));
        Acquire(Grain, Request(2, LockMode.Shared) with { Wait = TimeSpan.FromSeconds(9), Hold = TimeSpan.Zero });
        Release(Standby, lease, 1);

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(3, LockMode.Shared)).Kind);
    }

    [Fact]
    public void Try_ThatWaitsForTheStore_KeepsAStandbyFromReturningItsKey()
    {
        Hold(Grain, Request(1));

        Standby.Acquire(Request(2));

        Assert.True(Standby.Machine.HasPendingGrant);
    }

    [Fact]
    public void Reader_ThatRepeatsItsRequestAfterAClaimWithoutAJournal_GetsTheSameGrant()
    {
        var (grain, standby) = (Key.Start(recordsHolders: false), Key.Start(recordsHolders: false));
        var first = Key.Run(grain, static rig => rig.Read(1, ttl: 10)).Only(AnswerKind.Granted);
        Key.Run(standby, static rig => rig.Read(2));

        var again = Key.Run(grain, static rig => rig.Read(1)).Only(AnswerKind.Granted);

        Assert.Equal(first.Lease, again.Lease);
    }

    [Fact]
    public void Holder_ThatHasRenewedElsewhereWithoutAJournal_OutlastsItsOutdatedDeadline()
    {
        var (grain, standby) = (Key.Start(recordsHolders: false), Key.Start(recordsHolders: false));
        var lease = Acquire(grain, Request(1, LockMode.Upgradeable) with { Ttl = TimeSpan.FromSeconds(5) }).Lease;
        Acquire(standby, Request(2));
        Renew(grain, lease);
        Key.Run(standby, rig => rig.Upgrade(new() { Lease = lease }, 3));
        Key.Now += TimeSpan.FromSeconds(6);

        Renew(standby, lease);
    }
}
