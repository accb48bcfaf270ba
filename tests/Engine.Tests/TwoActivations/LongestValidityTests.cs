using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A machine counts every lease that a holder may rely on, so that a grace period can outlast it.</summary>
public sealed class LongestValidityTests : GrainAndStandby
{
    [Fact]
    public void Lease_CountsFromItsWriteUntilItsRelease()
    {
        Pass(1);
        Grain.Acquire(Request(1), Some.Lease(1));
        Assert.Equal(30, SecondsLeftAt(Grain));

        var grant = Grain.AnswerFrom(Key.Store).Only(AnswerKind.Granted);
        Pass(10);
        Assert.Equal(20, SecondsLeftAt(Grain));

        Release(Grain, grant.Lease, 1);
        Assert.Equal(0, SecondsLeftAt(Grain));
    }

    [Fact]
    public void Lease_ThatHasMigratedAndIsNotLoaded_Counts()
    {
        Hold(Grain, Request(1));

        Standby.Machine.TakeOver(Grain.Machine.Leave(Key.Now), Grain.Machine.At);

        Assert.Equal(30, SecondsLeftAt(Standby));
    }

    [Fact]
    public void Lease_ThatCouldNotBeRestored_Counts()
    {
        Hold(Grain, Request(1));
        Key.GoBackTo(new());
        Hold(Key.Start(), Request(2));

        Key.Run(Grain, static rig => rig.Reclaim());

        Assert.False(Grain.Machine.Tally(Key.Now).Held);
        Assert.Equal(30, SecondsLeftAt(Grain));
    }

    private double SecondsLeftAt(Rig rig) => Math.Round(rig.Machine.LongestValidity(Key.Now).TotalSeconds);
}
