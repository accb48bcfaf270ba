namespace LockActors.Engine.Tests;

/// <summary>Two activations that have loaded a shared lease both claim it. The later claim must not replace the holders
/// that the earlier one has recorded.</summary>
public sealed class OverlappingClaimTests : GrainAndStandby
{
    /// <summary>Clocks that differ by a multiple of this give two claims the same lease id.</summary>
    private static readonly TimeSpan IdCycle = TimeSpan.FromMicroseconds(1 << 16);

    [Theory]
    [InlineData(LockMode.Shared, 1)]
    [InlineData(LockMode.Shared, -1)]
    [InlineData(LockMode.Semaphore, 1)]
    [InlineData(LockMode.Semaphore, -1)]
    public void Claim_ThatHasChosenTheIdOfAnEarlierOne_KeepsItsHolders(LockMode mode, int cyclesAhead)
    {
        var first = Hold(Grain, Request(1, mode));
        var later = Key.Start();
        Pass(0);
        later.WallStep = cyclesAhead * IdCycle;
        later.Renew(first);
        later.AnswerFrom(Key.Store);

        Hold(Standby, Request(2, mode));
        Assert.Equal(later.Effect.Lease, Key.Store.Load(Key.Now).Lease!.Lease);
        Assert.Equal(AnswerKind.Renewed, Key.Ask(later, static _ => []));
        Release(later, first, hold: 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Fact]
    public void Claim_WhoseReplyWasLost_IsRepeatedWithoutALoad()
    {
        var lease = Hold(Grain, Request(1, LockMode.Shared));
        Standby.Renew(lease);
        Standby.AnswerFrom(Key.Store);
        Key.Store.Apply(Standby.Effect, Key.Now);
        Standby.Failed();

        Standby.Renew(lease);

        Assert.Equal(AnswerKind.Renewed, Assert.Single(Standby.AnswerFrom(Key.Store)).Kind);
    }

    [Fact]
    public void RepeatedClaim_AfterAFailover_KeepsARenewalThatTheFormerOwnerHasJustWritten()
    {
        var brief = Hold(Grain, Request(1, LockMode.Shared) with { Ttl = TimeSpan.FromSeconds(5) });
        var other = Hold(Grain, Request(2, LockMode.Shared));
        var replica = Key.Store.Copy();
        Renew(Standby, other);
        Key.GoBackTo(replica);

        // The standby finds the lease under its former id, and the grain writes it before the standby's next claim.
        Standby.Reclaim();
        Standby.AnswerFrom(Key.Store);
        Standby.Load(Key.Store.Load(Key.Now).Lease! with { MayHaveEnded = true }, Key.Store.Fence);
        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Renew(brief, ttl: 20)));
        Key.Run(Standby, static _ => []);
        Release(Standby, other, hold: 2);
        Pass(10);
        Key.Run(Standby, static rig => rig.Expire());

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void RepeatedClaim_BeforeTheFailoverIsReported_KeepsARenewalOfTheFormerOwner(bool failsOverAgain)
    {
        var brief = Hold(Grain, Request(1, LockMode.Shared) with { Ttl = TimeSpan.FromSeconds(5) });
        var other = Hold(Grain, Request(2, LockMode.Shared));
        var replica = Key.Store.Copy();
        Renew(Standby, other);
        Key.GoBackTo(replica);

        Assert.Equal(AnswerKind.Renewed, Key.Ask(Grain, rig => rig.Renew(brief, ttl: 20)));
        Standby.Release(other);
        Standby.AnswerFrom(Key.Store);
        Standby.Load(Key.Store.Load(Key.Now).Lease! with { MayHaveEnded = failsOverAgain }, Key.Store.Fence);
        Key.Run(Standby, static _ => []);
        Pass(10);
        Key.Run(Standby, static rig => rig.Expire());

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }
}
