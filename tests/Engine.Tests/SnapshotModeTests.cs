using LockActors.Monitoring;

namespace LockActors.Engine.Tests;

/// <summary>Operators see in which mode each client holds the lock, or waits for it.</summary>
public class SnapshotModeTests
{
    private readonly Rig _rig = new();

    [Fact]
    public void Holders_OfASharedLock_AreShownWithTheirOwnModes()
    {
        _rig.Read(1);
        _rig.Now += TimeSpan.FromSeconds(1);
        _rig.Acquire(2, mode: LockMode.Upgradeable).Only(AnswerKind.Granted);

        Assert.Equal([LockMode.Shared, LockMode.Upgradeable], _rig.Snapshot().Holders.Select(each => each.Mode));
    }

    [Fact]
    public void Holder_OfTwoPermits_IsShownAsOneOfASemaphore()
    {
        _rig.Take(1, limit: 3, permits: 2).Only(AnswerKind.Granted);

        Assert.Equal(LockMode.Semaphore, _rig.Snapshot().Holder!.Mode);
    }

    [Fact]
    public void Waiters_AreShownWithWhatTheyWaitFor()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60);
        _rig.Read(3, wait: 60);
        _rig.Acquire(4, wait: 60, mode: LockMode.Upgradeable);
        _rig.Take(5, limit: 3, permits: 2, wait: 60);

        Assert.Equal(
            [(LockMode.Exclusive, 0), (LockMode.Shared, 0), (LockMode.Upgradeable, 0), (LockMode.Semaphore, 2)],
            _rig.Snapshot().Waiters.Select(each => (each.Mode, each.Permits)));
    }

    [Fact]
    public void Waiter_ThatRaisesItsLease_WaitsForAnExclusiveOne()
    {
        var raises = _rig.Acquire(1, mode: LockMode.Upgradeable).Only(AnswerKind.Granted);
        var reader = _rig.Read(2).Only(AnswerKind.Granted);
        _rig.Upgrade(raises, 3, wait: 60);
        Assert.Equal(LockMode.Exclusive, Assert.Single(_rig.Snapshot().Waiters).Mode);

        _rig.Release(reader.Lease).To(3, AnswerKind.Granted);
        _rig.Release(raises.Lease).Only(AnswerKind.Released);

        Assert.Equal(
            [
                (LockEventKind.Granted, LockMode.Upgradeable), (LockEventKind.Granted, LockMode.Shared),
                (LockEventKind.Released, LockMode.Shared), (LockEventKind.Granted, LockMode.Exclusive),
                (LockEventKind.Released, LockMode.Exclusive),
            ],
            Told());
    }

    [Fact]
    public void Facts_OfASemaphore_ReportItsMode()
    {
        var holder = _rig.Take(1, limit: 1).Only(AnswerKind.Granted);
        _rig.Take(2, limit: 1, wait: 60);
        _rig.Take(3, limit: 2, wait: 60).Only(AnswerKind.Rejected);
        _rig.Cancel(2);
        _rig.Release(holder.Lease);

        LockEventKind[] kinds =
        [
            LockEventKind.Granted, LockEventKind.Queued, LockEventKind.Rejected, LockEventKind.Cancelled,
            LockEventKind.Released,
        ];
        Assert.Equal(kinds.Select(static kind => (kind, LockMode.Semaphore)), Told());
    }

    [Fact]
    public void Readers_ThatOnlyTheStoreKnows_AreRestoredAsReaders()
    {
        _rig.Read(1).Only(AnswerKind.Granted);
        var after = new Rig(durable: true) { Now = _rig.Now };

        after.Load(_rig.Machine.Leave(_rig.Now).Lease);

        Assert.Equal((LockEventKind.Restored, LockMode.Shared), (after.Facts[^1].Kind, after.Facts[^1].Mode));
        Assert.Equal(LockMode.Shared, after.Snapshot().Holder!.Mode);
    }

    private IEnumerable<(LockEventKind Kind, LockMode Mode)> Told() =>
        _rig.Facts.Select(static fact => (fact.Kind, fact.Mode));
}
