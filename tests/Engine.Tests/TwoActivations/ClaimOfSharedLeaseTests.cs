namespace LockActors.Engine.Tests;

/// <summary>A standby returns a shared lease to a grain whose memory lacks one of its holders. The standby stops
/// restoring the lease once its claim is answered as renewed or released.</summary>
public sealed class ClaimOfSharedLeaseTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Claim_ForAHolderWhoseReleaseIsNotStored_IsUnavailableWhileTheStoreFails(LockMode mode)
    {
        var released = Hold(Grain, Share(1, mode));
        Hold(Grain, Share(2, mode));
        Hold(Standby, Share(3, mode));
        Grain.Release(released);
        Grain.Failed().Only(AnswerKind.Released);

        Assert.Empty(Grain.Confirm(released, hold: default));

        Grain.Failed().Only(AnswerKind.Unavailable);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Claim_ForAGrantThatWasConfirmedAtTheStandby_GetsTheHoldersOfTheStandby(LockMode mode)
    {
        var first = Hold(Grain, Request(1));
        Acquire(Grain, Share(2, mode) with { Wait = TimeSpan.FromSeconds(9), Hold = TimeSpan.Zero });
        Release(Grain, first, hold: 1);
        var pushed = Hold(Standby, Share(2, mode));
        Hold(Standby, Share(3, mode));

        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Confirm(pushed, hold: default)));

        Assert.Equal(2, Grain.Snapshot().HolderCount);
    }

    private static LockRequest Share(int number, LockMode mode) =>
        Request(number, mode) with { Limit = mode == LockMode.Semaphore ? 3 : 0 };
}
