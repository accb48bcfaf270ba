namespace LockActors.Engine.Tests;

/// <summary>A request waits for a lease of another process, whose release the store announces.</summary>
public sealed class ReleaseNotificationTests
{
    [Theory]
    [InlineData(true, StoreVerb.Extend)]
    [InlineData(false, StoreVerb.None)]
    public void Verification_ThatFindsTheLease_IsRepeatedAtOnceIfANotificationHasOvertakenItsReply(
        bool isNotified, StoreVerb next)
    {
        var rig = new Rig(manualStore: true, durable: true);
        rig.Load(Rig.Foreign);
        rig.Acquire(1, wait: 10);
        rig.Freeze(0.001);
        if (isNotified)
        {
            rig.OutsideEnded();
        }

        rig.Placed();

        Assert.Equal(next, rig.Effect.Verb);
    }
}
