using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The grain does not learn the outcome of a write. The standby ends that lease, and the grain then writes it
/// again, with the same id and a higher token. What the standby remembers about the id no longer applies.</summary>
public sealed class RewriteAfterRemovalTests
{
    private readonly Activations _key = new();

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Reentry_OfALeaseThatTheStandbyHasReleasedBefore_KeepsTheLock(bool hasJournals, bool migrates)
    {
        var request = Request(1, LockMode.Exclusive) with { ReentrancyScope = Some.Scope("a") };
        var (grain, standby) = WriteWithUnknownOutcome(request, hasJournals);
        var lease = _key.Store.Load(_key.Now).Lease!.Lease;
        Assert.Equal(AnswerKind.Released, _key.Ask(standby, rig => rig.Release(lease, request.Id)));
        Rewrite(grain);
        Assert.Equal(AnswerKind.Granted, _key.Ask(grain, rig => rig.Acquire(request with { Id = Some.Request(2) })));

        AssertIsKept(migrates ? Migrate(standby, hasJournals) : standby);
    }

    [Theory]
    [InlineData(LockMode.Exclusive, false)]
    [InlineData(LockMode.Exclusive, true)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Shared, true)]
    public void Grant_OfALeaseThatTheStandbyHasRevokedBefore_KeepsTheLock(LockMode mode, bool hasJournals)
    {
        var (grain, standby) = WriteWithUnknownOutcome(Request(1, mode), hasJournals);
        Assert.Equal(AnswerKind.Revoked, _key.Ask(standby, static rig => rig.Revoke()));
        Rewrite(grain);

        AssertIsKept(standby);
    }

    private static LockRequest Request(int number, LockMode mode) => new()
    {
        Id = Some.Request(number),
        Mode = mode,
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

    private void Rewrite(Rig grain)
    {
        Assert.Null(_key.Store.Load(_key.Now).Lease);
        _key.Now += TimeSpan.FromSeconds(0.1);
        Assert.Equal(AnswerKind.Granted, _key.Ask(grain, static rig => rig.Expire()));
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
