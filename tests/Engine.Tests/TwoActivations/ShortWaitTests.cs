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
        Grain.Read(2, wait: 9);
        Grain.RefusedForThirdParty();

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
        Grain.Read(2, wait: 9);
        Grain.RefusedForThirdParty();

        Grain.Acquire(3, wait, mode: mode);

        Assert.Equal(StoreVerb.None, Grain.Effect.Verb);
    }

    private void PollUntilSeldom(Rig at)
    {
        for (var poll = 0; poll < 3; poll++)
        {
            Pass(0.5);
            Key.Run(at, static rig => rig.Expire());
        }
    }
}
