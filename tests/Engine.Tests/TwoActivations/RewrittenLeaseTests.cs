using LockActors.Actors;

namespace LockActors.Engine.Tests;

/// <summary>Up to release 0.10, a write of unknown outcome is repeated with the same lease id and epoch, but a higher
/// fencing token.</summary>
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

    /// <summary>The tokens are too close for the version of the journal to tell.</summary>
    [Fact]
    public void Reentry_AtAnActivationThatLoadedTheFirstWrite_GetsTheTokenOfTheSecond()
    {
        var request = InScope(1) with { Wait = TimeSpan.FromSeconds(10), Hold = TimeSpan.FromSeconds(10) };
        Grain.Now = Key.Now;
        Grain.Acquire(request);
        Key.Store.Apply(Grain.Effect, Key.Now);
        Standby.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence);
        var rewrite = Grain.Effect with { Token = new(Key.Store.Fence + 1) };
        Assert.Equal(StoreReply.Done, Key.Store.Apply(rewrite, Key.Now));

        Assert.Equal(rewrite.Token, Acquire(Standby, InScope(2)).Token);
    }
}
