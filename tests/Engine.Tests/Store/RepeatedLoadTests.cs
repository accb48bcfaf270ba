using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Calls that need another load, because other processes change the store too.</summary>
public class RepeatedLoadTests
{
    private const int UnknownLease = 7;

    private static readonly RestoredLease GrantedElsewhere = new()
    {
        Lease = Some.Lease(1),
        Request = Some.Request(1),
        Token = new FencingToken(1L << 52),
        TokenBlock = 1,
        Left = TimeSpan.FromSeconds(10),
    };

    private readonly Rig _rig = new(manualStore: true, durable: true);

    [Fact]
    public void Renewal_ThatArrivedDuringALoadWithoutItsLease_WaitsForTheNextLoad()
    {
        _rig.Renew(UnknownLease);
        var first = _rig.LastCall;
        _rig.Renew(1);

        Assert.Equal(new CallId(first), _rig.Load(null).Only(AnswerKind.Lost).Call);

        Assert.Equal(StoreVerb.Load, _rig.Effect.Verb);
        Assert.Empty(_rig.Load(GrantedElsewhere));
        Assert.Equal(GrantedElsewhere.Token, _rig.Placed().Only(AnswerKind.Renewed).Token);
    }

    [Fact]
    public void Renewal_ThatArrivedDuringTheLoadOfItsLease_NeedsNoOtherLoad()
    {
        _rig.Renew(UnknownLease);
        _rig.Renew(1);

        _rig.Load(GrantedElsewhere).Only(AnswerKind.Lost);

        Assert.Equal(StoreVerb.Extend, _rig.Effect.Verb);
        _rig.Placed().Only(AnswerKind.Renewed);
    }

    [Fact]
    public void Revoke_OfALeaseThatWasGrantedElsewhereAfterTheFirstLoad_RemovesItFromTheStore()
    {
        _rig.Load(null);
        _rig.Revoke(GrantedElsewhere.Token);

        Assert.Empty(_rig.Load(GrantedElsewhere));

        Assert.Equal((StoreVerb.Remove, GrantedElsewhere.Lease), (_rig.Effect.Verb, _rig.Effect.Lease));
        _rig.Placed().Only(AnswerKind.Revoked);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public void Revoke_WithTheTokenOfAnotherLease_LeavesTheStoredLeaseAlone(int offset)
    {
        _rig.Load(null);
        _rig.Revoke(new FencingToken(GrantedElsewhere.Token.Value + offset));

        _rig.Load(GrantedElsewhere).Only(AnswerKind.NotHeld);

        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);
    }

    /// <summary>The store has lost the revoke, and the other service has restored its lease and admitted new holders.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void SharedLease_OfAnotherServiceThatIsBackAfterItsRevoke_IsRemovedOnlyByAnotherRevoke(bool isSemaphore)
    {
        var shared = GrantedElsewhere with { Lease = Some.Lease(7).NewGroup(service: 9, isSemaphore) };
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Revoke();
        rig.Load(shared);
        rig.Placed().Only(AnswerKind.Revoked);

        rig.Load(shared);

        Assert.Equal(StoreVerb.None, rig.Effect.Verb);
        rig.Revoke();
        rig.Load(shared);
        rig.Placed().Only(AnswerKind.Revoked);
    }

    [Fact]
    public void Revoke_WhenItsLoadFails_StillEndsTheLeaseHere()
    {
        HoldHere();
        _rig.Revoke();
        Assert.Equal(StoreVerb.Load, _rig.Effect.Verb);

        _rig.Failed();

        Assert.Equal(EndReason.Revoked, _rig.Renew(2).Only(AnswerKind.Lost).Reason);
    }

    [Fact]
    public void Load_ThatLacksTheLeaseHeldHere_RewritesItAndIsRepeatedOnce()
    {
        HoldHere();
        _rig.Renew(UnknownLease);

        Assert.Empty(_rig.Load(null));
        Assert.Equal((StoreVerb.Extend, Some.Lease(2)), (_rig.Effect.Verb, _rig.Effect.Lease));
        Assert.DoesNotContain(_rig.Placed(), static answer => !answer.Call.IsNone);

        Assert.Equal(StoreVerb.Load, _rig.Effect.Verb);
        _rig.Load(null).Only(AnswerKind.Lost);
    }

    [Fact]
    public void FirstLoad_ThatFailed_IsRetriedAfterAPause()
    {
        _rig.Acquire(2, wait: 60);

        Assert.Empty(_rig.Failed());
        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);

        _rig.Advance(0.1);
        Assert.Equal(StoreVerb.Load, _rig.Effect.Verb);
    }

    private void HoldHere()
    {
        _rig.Acquire(2);
        _rig.Load(null);
        _rig.Placed().Only(AnswerKind.Granted);
    }
}
