namespace LockActors.Engine.Tests;

/// <summary>A short wait at a standby ends before its first load does. It must not fail where a try-acquire would get
/// an answer.</summary>
public sealed class SlowFirstLoadTests : GrainAndStandby
{
    public static TheoryData<LockMode> Modes => [.. Enum.GetValues<LockMode>()];

    [Theory]
    [MemberData(nameof(Modes))]
    public void ShortWait_ForAFreeLock_IsGranted(LockMode mode)
    {
        OutlastWait(Request(1, mode));

        Key.Run(Standby, static _ => []).Only(AnswerKind.Granted);
    }

    [Fact]
    public void ShortWait_ThatTheGrainHasGranted_GetsItsLease()
    {
        var lease = Hold(Grain, Request(1));
        OutlastWait(Overdue(Request(1)));

        Assert.Equal(lease, Key.Run(Standby, static _ => []).Only(AnswerKind.Granted).Lease);
    }

    [Fact]
    public void ShortWait_ForATakenLock_TimesOut()
    {
        Hold(Grain, Request(2));
        OutlastWait(Request(1));
        var answers = Key.Run(Standby, static _ => []);

        Pass(0.1);
        answers = [.. answers, .. Key.Run(Standby, static rig => rig.Expire())];

        answers.Only(AnswerKind.TimedOut);
    }

    [Fact]
    public void ShortWait_WhoseLoadFails_IsUnavailable()
    {
        OutlastWait(Request(1));

        Answer[] answers = [.. Standby.Failed(), .. Standby.Advance(0.1)];

        answers.Only(AnswerKind.Unavailable);
    }

    /// <summary>Lets 300 ms pass, in which the store does not answer a request that waits for 50 ms.</summary>
    private void OutlastWait(LockRequest request)
    {
        var wait = TimeSpan.FromMilliseconds(50);
        Assert.Empty(Standby.Acquire(request with { Wait = wait, Hold = wait, Standby = StandbyKind.Plain }));
        Assert.Equal(StoreVerb.Load, Standby.Effect.Verb);
        for (var step = 0; step < 3; step++)
        {
            Pass(0.1);
            Assert.Empty(Standby.Expire());
        }
    }
}
