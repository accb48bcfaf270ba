using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The write of a waiter's lease fails at the grain, but is stored. The standby claims that lease under a new
/// id, so the grain cannot remove it when the waiter leaves.</summary>
public sealed class TimedOutWaiterTests : GrainAndStandby
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    [Theory]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Semaphore, false)]
    public void Share_WhoseCallerHasGivenUp_KeepsNoWriterOut(LockMode mode, bool isTimeout)
    {
        FailAndClaim(mode);

        LeaveAtGrain(isTimeout ? CancelReason.Timeout : CancelReason.Cancelled);

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(3)).Kind);
    }

    /// <summary>A server of release 0.10 does not say that it is a proxy, and confirms no grant for its callers.
    /// </summary>
    [Theory]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Semaphore, false)]
    public void Share_WhoseProxyHasTimedOut_StaysForTheCallerThatRepeatedItsRequest(LockMode mode, bool isCurrent)
    {
        FailAndClaim(mode, alwaysConfirms: isCurrent);
        var lease = Hold(Standby, Request(1, mode));

        LeaveAtGrain(isCurrent ? CancelReason.ProxyTimeout : CancelReason.Timeout);

        Assert.Equal(AnswerKind.Busy, Acquire(Grain, Request(3)).Kind);
        Renew(Grain, lease);
    }

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Share_WhoseCallerTimesOutWhileItsBatchIsWritten_KeepsNoWriterOut(LockMode mode)
    {
        var writer = Hold(Grain, Request(3));
        var waiting = Request(1, mode) with { Wait = TimeSpan.FromSeconds(3), Hold = TimeSpan.Zero };
        Acquire(Grain, waiting);
        Acquire(Grain, waiting with { Id = Some.Request(2) });
        Grain.Release(writer);
        Key.Store.Apply(Grain.Effect with { Journal = Grain.Effect.Batch!.Journal }, Key.Now);
        Grain.Cancel(2, CancelReason.Timeout);
        Release(Standby, Hold(Standby, waiting), 1);

        Key.Run(Grain, static rig => rig.Placed());

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(4)).Kind);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [InlineData(20, true)]
    [InlineData(20, false)]
    public void Permit_WhoseCallerGivesUpAfterItHasLeftTheQueue_KeepsNoWriterOut(int wait, bool isTimeout)
    {
        var writer = Hold(Grain, Request(3));
        var patient = new LockRequest { Id = Some.Request(1), Mode = LockMode.Semaphore, Limit = 2 };
        Key.Run(Grain, rig => rig.Acquire(patient with { Wait = Patience, Hold = Patience }));
        Acquire(Grain, Request(2, LockMode.Semaphore) with { Wait = TimeSpan.FromSeconds(wait), Hold = TimeSpan.Zero });
        Grain.Release(writer);
        Key.Store.Apply(Grain.Effect with { Journal = Grain.Effect.Batch!.Journal }, Key.Now);
        for (var second = 0; second < 8; second++)
        {
            Pass(1);
            Grain.Expire();
        }

        Grain.Cancel(2, isTimeout ? CancelReason.Timeout : CancelReason.Cancelled);
        var first = Assert.Single(Grain.Placed(), static answer => answer.Kind == AnswerKind.Granted).Lease;
        Assert.Equal(StoreVerb.Load, Grain.Effect.Verb);
        Grain.AnswerFrom(Key.Store);

        Renew(Standby, first);
        Key.Run(Grain, rig => rig.Release(first));

        Assert.Equal(AnswerKind.Granted, Acquire(Grain, Request(4)).Kind);
    }

    private void FailAndClaim(LockMode mode, bool alwaysConfirms = true)
    {
        Grain.Acquire(Request(1, mode) with
        {
            Wait = TimeSpan.FromSeconds(3),
            Hold = TimeSpan.Zero,
            AlwaysConfirms = alwaysConfirms,
        });
        Key.Store.Apply(Grain.Effect, Key.Now);
        Grain.Failed();
        Release(Standby, Hold(Standby, Request(2, mode)), 2);
    }

    private void LeaveAtGrain(CancelReason reason)
    {
        Key.Run(Grain, rig => rig.Cancel(1, reason)).Only(AnswerKind.Cancelled);
        Pass(0.1);
        Key.Run(Grain, static rig => rig.Expire());
    }
}
