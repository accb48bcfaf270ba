namespace LockActors.Engine.Tests;

/// <summary>One reader at a time may become the writer without releasing the lock.</summary>
public class UpgradeTests
{
    private readonly Rig _rig = new();

    [Fact]
    public void Upgrade_WaitsForTheOtherReaders_AndKeepsItsLease()
    {
        var raises = Upgradeable(1);
        var reader = _rig.Read(2).Only(AnswerKind.Granted);
        _rig.Upgrade(raises, 9).Only(AnswerKind.Busy);
        Assert.Empty(_rig.Upgrade(raises, 3, wait: 60));
        _rig.Read(4).Only(AnswerKind.Busy);

        var writer = _rig.Release(reader.Lease).To(3, AnswerKind.Granted);

        Assert.Equal(raises.Lease, writer.Lease);
        Assert.True(writer.Token > raises.Token);
        _rig.Read(5).Only(AnswerKind.Busy);
        _rig.Renew(writer.Lease).Only(AnswerKind.Renewed);
        _rig.Release(writer.Lease).Only(AnswerKind.Released);
        _rig.Acquire(6).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Upgrade_ComesBeforeWritersThatWait()
    {
        var raises = Upgradeable(1);
        _rig.Acquire(2, wait: 60);

        var writer = _rig.Upgrade(raises, 3, wait: 60).To(3, AnswerKind.Granted);

        Assert.True(_rig.Release(writer.Lease).To(2, AnswerKind.Granted).Token > writer.Token);
    }

    [Fact]
    public void Upgrade_WhoseWaitEnds_ReadsOn_AndOthersJoinAgain()
    {
        var raises = Upgradeable(1);
        _rig.Read(2);
        _rig.Upgrade(raises, 3, wait: 5);

        _rig.Advance(6).To(3, AnswerKind.TimedOut);

        _rig.Renew(raises.Lease).Only(AnswerKind.Renewed);
        _rig.Read(4).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Second_UpgradeableReader_WaitsForTheFirst()
    {
        var first = Upgradeable(1);
        _rig.Acquire(2, mode: LockMode.Upgradeable).Only(AnswerKind.Busy);
        _rig.Acquire(3, wait: 60, mode: LockMode.Upgradeable);

        _rig.Release(first.Lease).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Upgrade_OfAnotherLease_IsRefused()
    {
        Upgradeable(1);
        var reader = _rig.Read(2).Only(AnswerKind.Granted);

        Assert.Equal("raises", _rig.Upgrade(reader, 3, wait: 60).Only(AnswerKind.Rejected).Violation!.Field);
    }

    [Fact]
    public void Cancel_OfAnUpgradeThatWasGranted_TakesNothingAway()
    {
        var writer = _rig.Upgrade(Upgradeable(1), 2, wait: 60).To(2, AnswerKind.Granted);

        _rig.Upgrade(writer, 2, wait: 60).To(2, AnswerKind.Granted);
        _rig.Cancel(2);

        _rig.Renew(writer.Lease).Only(AnswerKind.Renewed);
    }

    [Fact]
    public void Permits_AreNoUpgradeableLease()
    {
        var held = _rig.Take(1, limit: 3, permits: 2).Only(AnswerKind.Granted);

        Assert.Equal("raises", _rig.Upgrade(held, 2, wait: 60).Only(AnswerKind.Rejected).Violation!.Field);

        _rig.Take(3, limit: 3).Only(AnswerKind.Granted);
    }

    /// <summary>A caller without a long poll would be told to wait, and learn of the refusal only later.</summary>
    [Fact]
    public void Upgrade_OfARevokedLease_IsRejectedInItsFirstCall()
    {
        var revoked = Upgradeable(1);
        _rig.Revoke();
        Upgradeable(2);

        _rig.Acquire(3, wait: 60, hold: 0, mode: LockMode.Upgradeable, raises: revoked.Lease).Only(AnswerKind.Rejected);
    }

    private Answer Upgradeable(int request) =>
        _rig.Acquire(request, mode: LockMode.Upgradeable).Only(AnswerKind.Granted);
}
