using LockActors.Monitoring;

namespace LockActors.Engine.Tests;

/// <summary>A data loss hides a renewal of a reader or a permit, so its record expires while the holder is valid.
/// </summary>
public sealed class OutdatedRecordTests : GrainAndStandby
{
    public static TheoryData<LockMode> Modes => [LockMode.Shared, LockMode.Upgradeable, LockMode.Semaphore];

    [Theory]
    [MemberData(nameof(Modes))]
    public void Renewal_AfterTheOutdatedRecordHasExpired_Succeeds(LockMode mode)
    {
        var lease = RenewOnlyAtStandby(mode);
        RestoreAtGrainAndStandby();

        Pass(15);
        Key.Run(Grain, static rig => rig.Expire());

        Renew(Grain, lease);
        Assert.DoesNotContain(Grain.Facts, static fact => fact.Kind == LockEventKind.Expired);
    }

    /// <summary>The claim of a returned key names a holder, but only repeats what its outdated record says.</summary>
    [Theory]
    [MemberData(nameof(Modes))]
    public void Renewal_AfterAClaimAndTheExpiryOfTheOutdatedRecord_Succeeds(LockMode mode)
    {
        var lease = RenewOnlyAtStandby(mode);
        RestoreAtGrainAndStandby();
        Pass(1);
        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Confirm(lease, hold: default)));

        Pass(14);
        Key.Run(Grain, static rig => rig.Expire());

        Renew(Grain, lease);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Renewal_OfAHolderThatExpiredInOutdatedMemory_Succeeds(LockMode mode)
    {
        var lease = RenewOnlyAtStandby(mode);
        Pass(15);

        RestoreAtGrainAndStandby();

        Renew(Grain, lease);
    }

    /// <summary>The grain serves the renewal before its standby's restore replaces the journal.</summary>
    [Theory]
    [MemberData(nameof(Modes))]
    public void Renewal_AfterOneBetweenTwoRestores_SucceedsAtTheSecondRestorer(LockMode mode)
    {
        var lease = RenewOnlyAtStandby(mode, after: 1);
        for (var write = 0; write < 5; write++)
        {
            Renew(Standby, lease);
        }

        Pass(20);
        Key.GoBackTo(new());
        Renew(Grain, lease);
        Key.Run(Standby, static rig => rig.Reclaim());

        Pass(15);

        Renew(Standby, lease);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Renewal_WhoseLastOneAReplicaHasMissed_Succeeds(LockMode mode)
    {
        var lease = HoldBesideALongerLease(mode);
        var replica = Key.Store.Copy();
        Pass(20);
        Renew(Grain, lease);
        var next = Key.StartAfterFailover(replica);

        Pass(15);

        Renew(next, lease);
    }

    /// <summary>The actor then waits for the other silos' restores before it reports a loss.</summary>
    [Theory]
    [InlineData(5, true, false)]
    [InlineData(15, true, true)]
    [InlineData(15, false, true)]
    public void Load_BeforeTheSecondRestore_LacksTheLeaseOnlyIfItsRecordHasExpired(
        double seconds, bool isEndWritten, bool lacksLease)
    {
        var lease = RenewOnlyAtStandby(LockMode.Shared);
        RestoreAtGrain();
        Pass(seconds);
        if (isEndWritten)
        {
            Key.Run(Grain, static rig => rig.Expire());
        }

        var next = Key.Start();
        next.Renew(lease);

        Assert.Equal(lacksLease, next.Machine.LacksCallersLeaseOrHold([Key.Store.Load(Key.Now).Lease!]));
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Holder_ThatHasRenewedSinceTheRestores_ExpiresForGood(LockMode mode)
    {
        var lease = RenewOnlyAtStandby(mode);
        RestoreAtGrainAndStandby();
        Pass(1);
        Renew(Grain, lease);

        Pass(31);

        Assert.Equal(AnswerKind.Lost, Key.Ask(Grain, rig => rig.Renew(lease)));
        Assert.Contains(Grain.Facts, static fact => fact.Kind == LockEventKind.Expired);
    }

    [Theory]
    [MemberData(nameof(Modes))]
    public void Holder_ThatWasReleasedBeforeTheRestores_StaysReleased(LockMode mode)
    {
        var lease = RenewOnlyAtStandby(mode);
        RestoreAtGrain();
        Release(Grain, lease, 2);
        Key.Run(Standby, static rig => rig.Reclaim());
        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(3)).Kind);

        Assert.Equal(AnswerKind.Lost, Key.Ask(Grain, rig => rig.Renew(lease)));
    }

    /// <summary>Grants a lock for 30 s at the grain, whose shared lease lasts for two minutes.</summary>
    private LeaseId HoldBesideALongerLease(LockMode mode)
    {
        Hold(Grain, Request(1, mode.OfLock()) with { Ttl = TimeSpan.FromMinutes(2) });
        return Hold(Grain, Request(2, mode));
    }

    private LeaseId RenewOnlyAtStandby(LockMode mode, double after = 20)
    {
        var lease = HoldBesideALongerLease(mode);
        Pass(after);
        Renew(Standby, lease);
        return lease;
    }

    /// <summary>Empties the store. The grain writes so often that its outdated journal has the highest version.
    /// </summary>
    private void RestoreAtGrain()
    {
        Key.GoBackTo(new());
        for (var write = 0; write < 5; write++)
        {
            Key.Run(Grain, static rig => rig.Reclaim());
        }
    }

    /// <summary>Also lets the standby record that holders are unknown, and the grain load that.</summary>
    private void RestoreAtGrainAndStandby()
    {
        RestoreAtGrain();
        Key.Run(Standby, static rig => rig.Reclaim());
        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(3)).Kind);
    }
}
