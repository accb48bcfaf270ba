namespace LockActors.Engine.Tests;

/// <summary>A request is queued at the grain. Its next poll reaches a standby, where it is granted and released.
/// </summary>
public sealed class WaiterServedElsewhereTests : GrainAndStandby
{
    [Fact]
    public void SecondGrant_OnceTheGrainHasSeenTheStandbysWrites_IsStoredOnlyForTheConfirmWindow()
    {
        var first = Hold(Grain, Request(1, LockMode.Semaphore));
        var second = Hold(Grain, Request(2, LockMode.Semaphore));
        var waiter = Request(3, LockMode.Semaphore) with { Wait = TimeSpan.FromSeconds(9), Hold = TimeSpan.Zero };
        Assert.Equal(AnswerKind.Queued, Acquire(Grain, waiter).Kind);
        Release(Standby, first, hold: 1);
        Release(Standby, Hold(Standby, waiter with { Hold = waiter.Wait }), hold: 3);

        Renew(Grain, second);
        Pass(2 * LockLimits.Default.ConfirmWindow.TotalSeconds);

        Assert.Equal(AnswerKind.Granted, TryAsRival(LockMode.Semaphore));
    }

    [Theory]
    [InlineData(LockMode.Upgradeable)]
    [InlineData(LockMode.Exclusive)]
    public void SecondGrant_OnceTheGrainHasFoundItsLeaseEnded_IsStoredOnlyForTheConfirmWindow(LockMode mode)
    {
        var first = Hold(Grain, Request(1, mode));
        var waiter = Request(2, LockMode.Upgradeable) with { Wait = TimeSpan.FromSeconds(9), Hold = TimeSpan.Zero };
        Assert.Equal(AnswerKind.Queued, Acquire(Grain, waiter).Kind);
        Release(Standby, first, hold: 1);
        Release(Standby, Hold(Standby, waiter with { Hold = waiter.Wait }), hold: 2);

        Pass(0.5);
        Key.Run(Grain, static rig => rig.Expire());
        Assert.True(Grain.Machine.IsHeldBy(waiter.Id));
        Pass(2 * LockLimits.Default.ConfirmWindow.TotalSeconds);

        Assert.Equal(AnswerKind.Granted, TryAsRival(LockMode.Upgradeable));
    }
}
