namespace LockActors.Engine.Tests;

/// <summary>A promoted replica is one write behind. Its journal lists holders and looks complete.</summary>
public class LaggingReplicaTests
{
    private readonly Activations _key = new();
    private readonly Rig _first;

    public LaggingReplicaTests() => _first = _key.Start();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Permit_ThatTheReplicaMissed_IsNotGrantedAgain(bool crashesAgain)
    {
        var listed = _key.Take(_first, 1).Lease;
        var replica = _key.Store.Copy();
        var missed = _key.Take(_first, 2).Lease;
        var next = _key.StartAfterFailover(replica);
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(listed)));
        next = crashesAgain ? _key.Start() : next;

        Assert.Equal(AnswerKind.Busy, _key.Ask(next, rig => rig.Take(3, 2)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(missed)));
    }

    [Fact]
    public void Resume_OfAPermitThatTheReplicaMissed_IsNotBoundByItsCountOfPermits()
    {
        _key.Take(_first, 1);
        var replica = _key.Store.Copy();
        var missed = _key.Take(_first, 2).Lease;

        var next = _key.StartAfterFailover(replica, storedPermits: 1);

        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Resume(missed, limit: 2)));
    }

    [Fact]
    public void Reader_ThatTheReplicaMissed_KeepsWritersOutAfterTheListedOneHasLeft()
    {
        var listed = _key.Run(_first, rig => rig.Read(1)).Only(AnswerKind.Granted).Lease;
        var replica = _key.Store.Copy();
        var missed = _key.Run(_first, rig => rig.Read(2)).Only(AnswerKind.Granted).Lease;
        var next = _key.StartAfterFailover(replica);

        Assert.Equal(AnswerKind.Released, _key.Ask(next, rig => rig.Release(listed)));

        Assert.Equal(AnswerKind.Busy, _key.Ask(next, rig => rig.Acquire(3)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(missed)));
    }

    /// <summary>The journal of a hot lock says that it lacks only plain readers, which is no longer true.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void UpgradeableReader_ThatTheReplicaMissed_KeepsASecondOneOut(int earlierReaders)
    {
        var listed = _key.Run(_first, rig => rig.Read(1)).Only(AnswerKind.Granted).Lease;
        foreach (var request in Enumerable.Range(100, earlierReaders))
        {
            var brief = _key.Run(_first, rig => rig.Read(request)).Only(AnswerKind.Granted).Lease;
            _key.Run(_first, rig => rig.Release(brief));
        }

        var replica = _key.Store.Copy();
        var missed = _key.Run(_first, rig => rig.Acquire(2, mode: LockMode.Upgradeable)).Only(AnswerKind.Granted).Lease;
        var next = _key.StartAfterFailover(replica);
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(listed)));

        Assert.Equal(AnswerKind.Busy, _key.Ask(next, rig => rig.Acquire(3, mode: LockMode.Upgradeable)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(missed)));
    }

    [Fact]
    public void Permit_WhoseRenewalTheReplicaMissed_OutlastsItsRecordedExpiry()
    {
        var lasting = _key.Take(_first, 1, ttl: 600).Lease;
        var renewed = _key.Take(_first, 2, ttl: 5).Lease;
        var replica = _key.Store.Copy();
        Assert.Equal(AnswerKind.Renewed, _key.Ask(_first, rig => rig.Renew(renewed)));
        _key.Now += TimeSpan.FromSeconds(10);
        var next = _key.StartAfterFailover(replica);
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(lasting)));

        Assert.Equal(AnswerKind.Busy, _key.Ask(next, rig => rig.Take(3, 2)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(renewed)));
    }

    [Fact]
    public void Permit_WhoseReleaseTheReplicaMissed_IsFreeOnceItWouldHaveExpired()
    {
        var stays = _key.Take(_first, 1).Lease;
        var released = _key.Take(_first, 2);
        var replica = _key.Store.Copy();
        _key.Run(_first, rig => rig.Release(released.Lease));
        var next = _key.StartAfterFailover(replica);
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(stays, ttl: 600)));

        _key.Now += TimeSpan.FromSeconds(32);
        _key.Run(next, rig => rig.Expire());

        Assert.True(_key.Take(next, 3).Token > released.Token);
    }
}
