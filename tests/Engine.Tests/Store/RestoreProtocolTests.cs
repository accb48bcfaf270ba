using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The load protocol of the first release, in which the caller decides when to read the store.</summary>
public class RestoreProtocolTests
{
    private static readonly Moment Now = new(TimeSpan.FromSeconds(1000), 1_000_000_000);

    private readonly LockMachine _machine = new(LockLimits.Default, awaitsRestore: true, placesUnseen: true);

    [Fact]
    public void NeedsRestore_OnceARequestWaitsForTheStore_IsTrueUntilTheRestore()
    {
        Assert.False(_machine.NeedsRestore);
        Acquire(1, wait: 10);
        Assert.False(_machine.NeedsRestore);

        var refused = _machine.StoreRefused(new(StoreRefusalKind.HeldByOther, TimeSpan.FromSeconds(5), default), Now);

        Assert.Equal((StoreVerb.None, true), (refused.Effect.Verb, _machine.NeedsRestore));
        _machine.Restore(null, default, Now.Monotonic, Now);
        Assert.False(_machine.NeedsRestore);
    }

    [Fact]
    public void ExpectRestore_BeforeTheFirstRequest_DelaysItsLeaseUntilTheRestore()
    {
        _machine.ExpectRestore();

        Assert.Equal(StoreVerb.None, Acquire(1, wait: 10).Effect.Verb);
        var write = _machine.Restore(null, new FencingToken(1L << 52), Now.Monotonic, Now).Effect;
        Assert.Equal((StoreVerb.Place, (1L << 52) + 1), (write.Verb, write.Token.Value));
    }

    [Fact]
    public void Restore_OfALease_LetsItsHolderReleaseItWithoutWaitingForTheStore()
    {
        var found = new RestoredLease
        {
            Lease = Some.Lease(1),
            Request = Some.Request(1),
            Token = new FencingToken(7),
            Left = TimeSpan.FromSeconds(10),
        };

        var restored = _machine.Restore(found, found.Token, Now.Monotonic, Now);
        Assert.Equal(Drift.GrantorDeadline(Now.Monotonic, found.Left), restored.Deadline);

        var released = _machine.Release(new CallId(1), found.Lease, null, Now);
        released.Answers.ToArray().Only(AnswerKind.Released);
        Assert.Equal((StoreVerb.Remove, found.Lease), (released.Effect.Verb, released.Effect.Lease));
    }

    [Fact]
    public void RestoreFailed_WithATryAndAWaiter_AnswersOnlyTheTry()
    {
        _machine.ExpectRestore();
        Acquire(1, wait: 0);
        Acquire(2, wait: 10);

        var answer = _machine.RestoreFailed(Now).Answers.ToArray().Only(AnswerKind.Unavailable);

        Assert.Equal(Some.Request(1), answer.Request);
        Assert.True(_machine.IsQueued(Some.Request(2)));
    }

    private Decision Acquire(int request, double wait) =>
        _machine.Acquire(new CallId(request), Some.LockRequest(request, wait: wait), Some.Lease(request), Now);
}
