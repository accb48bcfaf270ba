namespace LockActors.Engine.Tests;

/// <summary>An earlier waiter polls the store at long intervals. A wait that ends before the next poll must not time
/// out on a lock that was free all along.</summary>
public sealed class ShortWaitTests : GrainAndStandby
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(10);

    [Fact]
    public void ShortWait_BehindALeaseThatHasEndedElsewhere_IsGranted()
    {
        var lease = Hold(Grain, Request(1));
        Key.Run(Standby, static rig => rig.Read(2, wait: 9));
        PollUntilSeldom(Standby);
        Release(Grain, lease, 1);

        Key.Run(Standby, static rig => rig.Read(3, wait: Short.TotalSeconds)).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void ShortWait_BehindAThirdPartyThatHasReleased_IsGranted()
    {
        Grain.Read(2, wait: 9);
        Grain.RefusedForThirdParty();

        Key.Run(Grain, static rig => rig.Read(3, wait: Short.TotalSeconds)).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void LongWait_BehindAnotherWaiter_CostsNoPoll()
    {
        Hold(Grain, Request(1));
        Key.Run(Standby, static rig => rig.Read(2, wait: 9));
        PollUntilSeldom(Standby);

        Standby.Read(3, wait: 9);

        Assert.Equal(StoreVerb.None, Standby.Effect.Verb);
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
