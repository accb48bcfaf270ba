using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The grain has written a request's lease, and is paused. The request is repeated at the standby, where its
/// wait ends before the key is loaded.</summary>
public sealed class TimeoutDuringLoadTests : GrainAndStandby
{
    private static readonly LockRequest Waiting =
        InScope(1) with { Wait = TimeSpan.FromSeconds(1), Hold = TimeSpan.Zero };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Timeout_OfALockClient_EndsTheStoredHold(bool followsRefusal)
    {
        QueueDuringLoad(followsRefusal);

        var answers = Key.Run(Standby, static rig => rig.Cancel(1, CancelReason.Timeout));

        answers.To(1, AnswerKind.Cancelled);
        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Timeout_AtAProxy_IsNotReportedAsDefinite(bool followsRefusal)
    {
        QueueDuringLoad(followsRefusal);

        var answers = Key.Run(Standby, static rig => rig.Cancel(1, CancelReason.ProxyTimeout));

        answers.To(1, AnswerKind.Unavailable);
    }

    private void QueueDuringLoad(bool followsRefusal)
    {
        if (followsRefusal)
        {
            Standby.Load(null);
        }

        Grain.Acquire(Waiting);
        Key.Store.Apply(Grain.Effect, Key.Now);
        Standby.Acquire(Waiting with { Standby = StandbyKind.Plain }, Some.Lease(2));
        if (followsRefusal)
        {
            Standby.AnswerFrom(Key.Store);
        }
        else
        {
            Standby.Advance(0.1).Only(AnswerKind.Queued);
            Pass(0.1);
        }

        Assert.Equal(StoreVerb.Load, Standby.Effect.Verb);
    }
}
