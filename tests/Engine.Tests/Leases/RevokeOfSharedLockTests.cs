using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A revoke ends the readers or permits of all lock services, and only a load shows them all.</summary>
public sealed class RevokeOfSharedLockTests
{
    private readonly Rig _rig = Rig.OnStore(sharesReaders: true);

    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Revoke_WhoseLoadFails_EndsItsOwnHoldersAndIsUnavailable(LockMode mode)
    {
        var grant = Take(mode);
        _rig.Revoke(grant.Token);

        Answer[] answers = [.. _rig.Failed(), .. _rig.Placed()];

        answers.Only(AnswerKind.Unavailable);
        Assert.Equal(EndReason.Revoked, _rig.Renew(grant.Lease).Only(AnswerKind.Lost).Reason);
    }

    [Fact]
    public void Revoke_AfterAFailedRenewal_EndsTheReadersOfOtherServicesToo()
    {
        var grant = Take(LockMode.Shared);
        _rig.Renew(grant.Lease);
        var own = Rig.Foreign with { Lease = _rig.Effect.Lease, Token = grant.Token };
        _rig.Failed();

        Assert.Empty(_rig.Revoke(grant.Token));
        _rig.LoadShared(own, own with { Lease = Some.Lease(7).NewGroup(service: 9, false) });

        Assert.True(_rig.Effect is { Verb: StoreVerb.Remove, WithOthers: true });
        _rig.Placed().Only(AnswerKind.Revoked);
    }

    [Fact]
    public void Revoke_AtAMachineThatIsStopping_IsUnavailable()
    {
        var grant = Take(LockMode.Shared);
        _rig.Drain();

        Answer[] answers = [.. _rig.Revoke(grant.Token), .. _rig.Placed()];

        answers.Only(AnswerKind.Unavailable);
    }

    private Answer Take(LockMode mode)
    {
        var limit = mode == LockMode.Semaphore ? 2 : 0;
        var request = new LockRequest { Id = Some.Request(1), Mode = mode, Limit = limit, IsInProcess = true };
        Assert.Empty(_rig.Acquire(request));
        return _rig.Placed(permits: 1).Only(AnswerKind.Granted);
    }
}
