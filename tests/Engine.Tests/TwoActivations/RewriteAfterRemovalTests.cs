using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The grain does not learn the outcome of a write. The standby ends that lease, and the grain then writes it
/// again with a higher token. What the standby remembers or repeats must not end the second lease. Up to release 0.10,
/// that has the same id.</summary>
public sealed class RewriteAfterRemovalTests
{
    private readonly Activations _key = new();

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(false, false, true)]
    [InlineData(false, true, true)]
    [InlineData(true, false, false)]
    [InlineData(true, false, true)]
    public void Reentry_OfALeaseThatTheStandbyHasReleasedBefore_KeepsTheLock(
        bool hasJournals, bool migrates, bool keepsId)
    {
        var request = Request(1, LockMode.Exclusive) with { ReentrancyScope = Some.Scope("a") };
        var (grain, standby) = WriteWithUnknownOutcome(request, hasJournals);
        var lease = _key.Store.Load(_key.Now).Lease!.Lease;
        Assert.Equal(AnswerKind.Released, _key.Ask(standby, rig => rig.Release(lease, request.Id)));
        grain = keepsId ? RewriteWithSameId(request, hasJournals) : Rewrite(grain);
        Assert.Equal(AnswerKind.Granted, _key.Ask(grain, rig => rig.Acquire(request with { Id = Some.Request(2) })));

        AssertIsKept(migrates ? Migrate(standby, hasJournals) : standby);
    }

    [Theory]
    [InlineData(LockMode.Exclusive, false, false)]
    [InlineData(LockMode.Exclusive, false, true)]
    [InlineData(LockMode.Exclusive, true, true)]
    [InlineData(LockMode.Shared, false, true)]
    [InlineData(LockMode.Shared, true, false)]
    [InlineData(LockMode.Shared, true, true)]
    public void Grant_OfALeaseThatTheStandbyHasRevokedBefore_KeepsTheLock(LockMode mode, bool hasJournals, bool keepsId)
    {
        var (grain, standby) = WriteWithUnknownOutcome(Request(1, mode), hasJournals);
        Assert.Equal(AnswerKind.Revoked, _key.Ask(standby, static rig => rig.Revoke()));
        _ = keepsId ? RewriteWithSameId(Request(1, mode), hasJournals) : Rewrite(grain);

        AssertIsKept(standby);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reentry_WhileTheStandbyRepeatsItsRelease_KeepsTheLock(bool hasJournals)
    {
        var request = Request(1, LockMode.Exclusive) with { ReentrancyScope = Some.Scope("a") };
        var (grain, standby) = WriteWithUnknownOutcome(request, hasJournals);
        var lease = _key.Store.Load(_key.Now).Lease!.Lease;
        Assert.Equal(AnswerKind.Renewed, _key.Ask(standby, rig => rig.Renew(lease)));
        standby.Release(lease, request.Id);
        RemoveWithUnknownOutcome(standby);
        Rewrite(grain);
        Assert.Equal(AnswerKind.Granted, _key.Ask(grain, rig => rig.Acquire(request with { Id = Some.Request(2) })));

        _key.Run(standby, static rig => rig.Expire());

        AssertIsKept(standby);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Grant_WhenTheStandbyRepeatsItsRevokeAfterADataLoss_KeepsTheLock(LockMode mode)
    {
        var (grain, standby) = WriteWithUnknownOutcome(Request(1, mode), hasJournals: true);
        Assert.Equal(AnswerKind.Revoked, _key.Ask(standby, static rig => rig.Revoke()));
        Rewrite(grain);

        _key.Run(standby, static rig => rig.Reclaim());

        AssertIsKept(standby);
    }

    [Fact]
    public void Reentry_WhenTheStandbyRepeatsItsReleaseAfterADataLoss_KeepsTheLock()
    {
        var request = Request(1, LockMode.Exclusive) with { ReentrancyScope = Some.Scope("a") };
        var (grain, standby) = WriteWithUnknownOutcome(request, hasJournals: true);
        var lease = _key.Store.Load(_key.Now).Lease!.Lease;
        Assert.Equal(AnswerKind.Released, _key.Ask(standby, rig => rig.Release(lease, request.Id)));
        Rewrite(grain);
        Assert.Equal(AnswerKind.Granted, _key.Ask(grain, rig => rig.Acquire(request with { Id = Some.Request(2) })));

        _key.Run(standby, static rig => rig.Reclaim());

        AssertIsKept(standby);
    }

    private static LockRequest Request(int number, LockMode mode) => new()
    {
        Id = Some.Request(number),
        Mode = mode,
        Limit = mode == LockMode.Semaphore ? 2 : 0,
        Ttl = TimeSpan.FromSeconds(30),
        Wait = TimeSpan.FromSeconds(10),
        Hold = TimeSpan.FromSeconds(10),
    };

    private (Rig Grain, Rig Standby) WriteWithUnknownOutcome(LockRequest request, bool hasJournals)
    {
        var grain = _key.Start(hasJournals);
        grain.Load(null);
        grain.Acquire(request);
        _key.Store.Apply(grain.Effect, _key.Now);
        grain.Failed();
        return (grain, _key.Start(hasJournals));
    }

    private void RemoveWithUnknownOutcome(Rig rig)
    {
        Assert.Equal(StoreVerb.Remove, rig.Effect.Verb);
        _key.Store.Apply(rig.Effect, _key.Now);
        rig.Failed();
    }

    private Rig Rewrite(Rig grain)
    {
        Assert.Null(_key.Store.Load(_key.Now).Lease);
        _key.Now += TimeSpan.FromSeconds(0.1);
        Assert.Equal(AnswerKind.Granted, _key.Ask(grain, static rig => rig.Expire()));
        return grain;
    }

    /// <summary>Another machine stands in for the grain, and derives the same lease id from the request.</summary>
    private Rig RewriteWithSameId(LockRequest request, bool hasJournals)
    {
        _key.Now += TimeSpan.FromSeconds(0.1);
        var grain = _key.Start(hasJournals);
        Assert.Equal(AnswerKind.Granted, _key.Ask(grain, rig => rig.Acquire(request)));
        return grain;
    }

    private Rig Migrate(Rig from, bool hasJournals)
    {
        var next = _key.Start(hasJournals);
        next.TakeOver(from.Machine.Leave(_key.Now));
        return next;
    }

    /// <summary>The release of an unknown lease makes the activation load the key.</summary>
    private void AssertIsKept(Rig at)
    {
        var rival = Request(9, LockMode.Exclusive) with { Wait = default, Hold = default };
        Assert.Equal(AnswerKind.NotHeld, _key.Ask(at, static rig => rig.Release(Some.Lease(77))));

        Assert.Equal(AnswerKind.Busy, _key.Ask(at, rig => rig.Acquire(rival, Some.Lease(78))));
    }
}
