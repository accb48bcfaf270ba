using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A failover loses a re-entry, and an activation that does not know that hold gets a call about it. Its actor
/// must then wait for the other silos' restores before it answers.</summary>
public sealed class LostHoldTests : GrainAndStandby
{
    public enum Call
    {
        Release,
        LetExpire,
        Confirm,
    }

    public static IEnumerable<object[]> Cases =>
        from call in Enum.GetValues<Call>()
        from knowsLease in new[] { false, true }
        from isLost in new[] { false, true }
        select new object[] { call, knowsLease, isLost };

    [Theory]
    [MemberData(nameof(Cases))]
    public void Load_ForACallAboutAHold_LacksItsLeaseOnlyIfThatHoldIsMissing(Call call, bool knowsLease, bool isLost)
    {
        var lease = Hold(Grain, InScope(1));
        if (knowsLease)
        {
            Renew(Standby, lease);
            Renew(Grain, lease);
        }

        var replica = Key.Store.Copy();
        Hold(Grain, InScope(2));
        if (isLost)
        {
            Key.GoBackTo(replica);
        }

        Assert.Empty(call switch
        {
            Call.Release => Standby.Release(lease, Some.Request(2)),
            Call.LetExpire => Standby.LetExpire(lease, hold: 2),
            _ => Standby.Confirm(lease, Some.Request(2)),
        });

        Assert.Equal(isLost, Standby.Machine.LacksCallersLeaseOrHold([Key.Store.Load(Key.Now).Lease!]));
    }

    [Fact]
    public void Load_ForARenewalAfterTheReleaseOfEveryStoredHold_LacksItsLease()
    {
        var lease = Hold(Grain, InScope(1));
        var replica = Key.Store.Copy();
        Hold(Grain, InScope(2));
        Key.GoBackTo(replica);
        Standby.Release(lease, Some.Request(1));
        Standby.AnswerFrom(Key.Store);
        Standby.Failed();

        Assert.Empty(Standby.Renew(lease));

        Assert.True(Standby.Machine.LacksCallersLeaseOrHold([Key.Store.Load(Key.Now).Lease!]));
    }

    [Fact]
    public void Reentry_WhoseLossIsLoadedBeforeItIsReported_KeepsItsTime()
    {
        Hold(Grain, InScope(1));
        var replica = Key.Store.Copy();
        Pass(20);
        Hold(Grain, InScope(2));
        Key.GoBackTo(replica);
        Key.Run(Grain, rig => rig.Load(replica.Load(Key.Now).Lease, replica.Fence));

        Key.Run(Grain, static rig => rig.Reclaim());
        Pass(29);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    /// <summary>The first load may have been read before the hold was granted, and its actor has not checked it for
    /// that hold.</summary>
    [Fact]
    public void Release_ThatArrivesDuringTheFirstLoad_WaitsForAnotherLoadIfItsHoldIsUnknown()
    {
        var lease = Hold(Grain, InScope(1));
        var earlier = Key.Store.Load(Key.Now).Lease;
        Standby.Renew(lease);
        Hold(Grain, InScope(2));
        Standby.Release(lease, Some.Request(2));

        var answers = Standby.Load(earlier);

        Assert.DoesNotContain(answers, static answer => answer.Kind == AnswerKind.NotHeld);
    }
}
