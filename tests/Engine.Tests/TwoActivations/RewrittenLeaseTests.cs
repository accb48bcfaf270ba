namespace LockActors.Engine.Tests;

/// <summary>A write of unknown outcome is repeated with the same lease id and epoch, but a higher fencing token.
/// </summary>
public sealed class RewrittenLeaseTests : GrainAndStandby
{
    [Fact]
    public void Load_ThatFindsTheHigherToken_GivesItToTheNextHold()
    {
        Hold(Grain, InScope(1));
        var rewritten = Key.Store.Load(Key.Now).Lease!;
        Standby.Load(rewritten with { Token = new(rewritten.Token.Value - 1), Journal = null });

        Standby.Load(rewritten, Key.Store.Fence);

        Assert.Equal(rewritten.Token, Assert.Single(Standby.Machine.KnownHolders).Token);
        Assert.Equal(rewritten.Token, Acquire(Standby, InScope(2)).Token);
    }
}
