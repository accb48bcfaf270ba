namespace LockActors.Engine.Tests;

/// <summary>Two HTTP requests of one scope wait at a grain. The second has been cancelled at a standby, so the grain
/// only sees that it has stopped polling.</summary>
public sealed class AbandonedScopeWaiterTests : GrainAndStandby
{
    [Fact]
    public void Confirmation_OfTheFirstGrant_LeavesNoHoldThatKeepsTheLock()
    {
        var previous = Hold(Grain, Request(1));
        Acquire(Grain, Waiting(2));
        Acquire(Grain, Waiting(3));
        Pass(3);
        Acquire(Grain, Waiting(2));
        Grain.Release(previous);
        var grant = Array.Find(Grain.AnswerFrom(Key.Store), static answer => answer.Request == Waiting(2).Id);
        Key.Run(Grain, static _ => []);

        // An HTTP client confirms only the lease, unless its server has to confirm the hold.
        Key.Run(
            Grain, rig => grant.NeedsProxyConfirm ? rig.Confirm(grant.Lease, grant.Request) : rig.Confirm(grant.Lease));
        Release(Grain, grant.Lease, hold: 2);
        PassConfirmWindow(Grain);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    private static LockRequest Waiting(int number) => InScope(number) with
    {
        Wait = TimeSpan.FromSeconds(20),
        Hold = TimeSpan.Zero,
        IsProxied = true,
        Caller = "server",
    };
}
