using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Each change of a scope's holds advances the lease's epoch, which is a 32-bit number. If it overflowed, a
/// write that depends on the epoch would no longer notice the holds of another activation.</summary>
public sealed class ExhaustedEpochTests : GrainAndStandby
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reentry_InAnExhaustedEpoch_IsRejected(bool isAtStandby)
    {
        var next = isAtStandby ? Standby : Key.Start();
        HoldTwice(epochTokens: Epoch.MaxTokens - 2);
        Hold(next, InScope(3));

        var refusal = Acquire(next, InScope(4));

        Assert.Equal((AnswerKind.Rejected, "reentrancyScope"), (refusal.Kind, refusal.Violation?.Field));
    }

    [Fact]
    public void Holds_InAnExhaustedEpoch_AreRenewedAndReleased()
    {
        var lease = HoldTwice(epochTokens: Epoch.MaxTokens);

        Renew(Standby, lease);
        Assert.Equal(1, Release(Standby, lease, 2).HoldsLeft);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Assert.Equal(0, Release(Standby, lease, 1).HoldsLeft);

        Assert.Equal(Hold(Standby, InScope(3)), Hold(Standby, InScope(4)));
    }

    /// <summary>Stores a lease with two holds, as the grain leaves it after many re-entries.</summary>
    private LeaseId HoldTwice(int epochTokens)
    {
        var lease = Hold(Grain, InScope(1));
        Grain.Acquire(InScope(2));
        var write = Grain.Effect with { MoreTokens = epochTokens - 1 };
        var journal = ScopeJournal.Write(
            [(Some.Request(1), HoldState.Held), (Some.Request(2), HoldState.Held)], write, Key.Now);
        Key.Store.Apply(write with { Journal = journal }, Key.Now);
        return lease;
    }
}
