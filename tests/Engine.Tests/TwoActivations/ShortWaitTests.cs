namespace LockActors.Engine.Tests;

/// <summary>An earlier waiter polls the store at long intervals. A wait that ends before the next poll must not time
/// out on a lock that was free all along.</summary>
public sealed class ShortWaitTests : GrainAndStandby
{
    private const double Short = 0.01;

    /// <summary>One that outlasts the next poll, and one that the earlier reader excludes anyway.</summary>
    public static TheoryData<LockMode, double> WaitsThatNeedNoPoll =>
        new() { { LockMode.Shared, 9 }, { LockMode.Exclusive, Short } };

    [Fact]
    public void ShortWait_BehindALeaseThatHasEndedElsewhere_IsGranted()
    {
        var lease = Hold(Grain, Request(1));
        Key.Run(Standby, static rig => rig.Read(2, wait: 9));
        PollUntilSeldom(Standby);
        Release(Grain, lease, 1);

        Key.Run(Standby, static rig => rig.Read(3, wait: Short)).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void ShortWait_BehindAThirdPartyThatHasReleased_IsGranted()
    {
        WaitForThirdParty(sinceLastPoll: 0.06);

        Key.Run(Grain, static rig => rig.Read(3, wait: Short)).To(3, AnswerKind.Granted);
    }

    [Theory]
    [MemberData(nameof(WaitsThatNeedNoPoll))]
    public void Wait_BehindALeaseOfAnotherActivation_CostsNoPoll(LockMode mode, double wait)
    {
        Hold(Grain, Request(1));
        Key.Run(Standby, static rig => rig.Read(2, wait: 9));
        PollUntilSeldom(Standby);

        Standby.Acquire(3, wait, mode: mode);

        Assert.Equal(StoreVerb.None, Standby.Effect.Verb);
    }

    [Theory]
    [MemberData(nameof(WaitsThatNeedNoPoll))]
    public void Wait_BehindAThirdParty_CostsNoPoll(LockMode mode, double wait)
    {
        WaitForThirdParty(sinceLastPoll: 0.06);

        Grain.Acquire(3, wait, mode: mode);

        Assert.Equal(StoreVerb.None, Grain.Effect.Verb);
    }

    /// <summary>A stream of short waits must not turn into a stream of polls.</summary>
    [Fact]
    public void ShortWait_JustAfterAPoll_CostsNoFurtherOne()
    {
        WaitForThirdParty(sinceLastPoll: 0.04);

        Grain.Read(3, wait: Short);

        Assert.Equal(StoreVerb.None, Grain.Effect.Verb);
    }

    /// <summary>Leaves a reader whose next poll is 100 ms after its last one.</summary>
    private void WaitForThirdParty(double sinceLastPoll)
    {
        Grain.Read(2, wait: 9);
        Grain.RefusedForThirdParty();
        Grain.AdvanceTo(Grain.Deadline);
        Grain.Refused(StoreRefusalKind.HeldByOther, heldFor: 20);
        Key.Now = Grain.Now;
        Pass(sinceLastPoll);
    }

    private void PollUntilSeldom(Rig at)
    {
        for (var poll = 0; poll < 3; poll++)
        {
            Pass(0.5);
            Key.Run(at, static rig => rig.Expire());
        }

        Pass(0.06);
    }
}
