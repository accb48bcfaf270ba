using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The standby loads a write of the grain whose outcome is unknown. The grain then replaces that write, and
/// grants the same request a lease with a new id.</summary>
public sealed class ReplacedGrantTests : GrainAndStandby
{
    private static readonly LockRequest Waiting = Request(1) with
    {
        Wait = TimeSpan.FromSeconds(10),
        Hold = TimeSpan.FromSeconds(10),
        NeedsConfirm = false,
        AlwaysConfirms = false,
    };

    [Fact]
    public void Request_ThatIsRepeatedAtTheStandby_GetsTheSameGrant()
    {
        var (_, granted) = ReplaceLoadedWrite();

        var repeated = Acquire(Standby, Waiting);

        Assert.Equal((AnswerKind.Granted, granted.Lease), (repeated.Kind, repeated.Lease));
        Assert.Equal(granted.Token, repeated.Token);
    }

    [Fact]
    public void Renewal_OfTheReplacedLease_FailsAndLeavesTheNewOne()
    {
        var (replaced, granted) = ReplaceLoadedWrite();

        Assert.Equal(AnswerKind.Lost, Key.Ask(Standby, rig => rig.Renew(replaced)));

        Assert.Equal(AnswerKind.Busy, Acquire(Standby, Request(2)).Kind);
        Renew(Standby, granted.Lease);
    }

    private (LeaseId Replaced, Answer Granted) ReplaceLoadedWrite()
    {
        Grain.Acquire(Waiting, Some.Lease(1));
        var replaced = Grain.Effect.Lease;
        Key.Store.Apply(Grain.Effect, Key.Now);
        Assert.Equal(AnswerKind.Busy, Acquire(Standby, Request(3)).Kind);
        Grain.Failed();
        Pass(0.2);
        var granted = Key.Run(Grain, static rig => rig.Expire()).Only(AnswerKind.Granted);
        Assert.NotEqual(replaced, granted.Lease);
        return (replaced, granted);
    }
}
