namespace LockActors.Engine.Tests;

/// <summary>After a failover, the journal may lack holders. It still shows which ones were released since.</summary>
public sealed class ReleaseAmongUnknownHoldersTests : GrainAndStandby
{
    public static IEnumerable<object[]> Cases =>
        from mode in new[] { LockMode.Shared, LockMode.Upgradeable, LockMode.Semaphore }
        from isRecorded in new[] { false, true }
        select new object[] { mode, isRecorded };

    [Theory]
    [MemberData(nameof(Cases))]
    public void Resume_AfterAReleaseAtAnotherActivation_IsRefused(LockMode mode, bool isRecorded)
    {
        var (other, saved, next) = FailOver(mode, isRecorded);
        Release(next, saved, 2);

        // The claim replaces the journal with a snapshot.
        Renew(Key.Start(), other);

        Assert.Equal(AnswerKind.Lost, Key.Ask(Key.Start(), rig => rig.Resume(saved)));
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Resume_AfterTheExpiryOfARecordThatMayLackARenewal_Succeeds(LockMode mode, bool isRecorded)
    {
        var (_, saved, next) = FailOver(mode, isRecorded);
        Pass(15);
        Key.Run(next, static rig => rig.Expire());

        Assert.Equal(AnswerKind.Renewed, Key.Ask(Key.Start(), rig => rig.Resume(saved)));
    }

    /// <param name="isRecorded">Whether the replica has the saved lock, and lacks only its renewal.</param>
    private (LeaseId Other, LeaseId Saved, Rig Next) FailOver(LockMode mode, bool isRecorded)
    {
        var other = Hold(Grain, Request(1, mode.OfLock()) with { Ttl = TimeSpan.FromMinutes(2) });
        var replica = Key.Store.Copy();
        var saved = Hold(Grain, Request(2, mode));
        replica = isRecorded ? Key.Store.Copy() : replica;
        Pass(20);
        Renew(Grain, saved);
        var next = Key.StartAfterFailover(replica);
        Renew(next, other);
        return (other, saved, next);
    }
}
