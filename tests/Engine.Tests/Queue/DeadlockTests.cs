using LockActors.Deadlocks;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Which holders a lock reports as blocking a waiter.</summary>
public class DeadlockTests
{
    private static readonly TimeSpan Memory = DeadlockQuery.LongestMemory;

    private readonly Rig _rig = new();

    [Fact]
    public void Holder_ThatWaitsElsewhere_BlocksWhoWaitsHere()
    {
        var held = _rig.Acquire(1).Only(AnswerKind.Granted);
        _rig.Acquire(2, wait: 60);
        Assert.Empty(BlockersOf(2));

        Note(held, "other");

        var blocker = Assert.Single(BlockersOf(2));
        Assert.Equal((held.Token.Value, "other"), (blocker.Token, Assert.Single(blocker.Awaits).Key.Value));
        Assert.Equal(blocker.Awaits, Assert.Single(BlockersOf(2, byName: true)).Awaits);
        Assert.Empty(BlockersOf(1));
        Assert.Empty(BlockersOf(3));
    }

    [Fact]
    public void Wait_IsForgottenWithItsLease_AndAfterAWhile()
    {
        var held = _rig.Acquire(1, ttl: 100).Only(AnswerKind.Granted);
        _rig.Acquire(2, wait: 200);
        _rig.Acquire(3, wait: 200);
        Note(held, "other");
        _rig.Advance(31);
        Assert.Empty(BlockersOf(2));

        Note(held, "other");
        _rig.Release(held.Lease).To(2, AnswerKind.Granted);

        Assert.Empty(BlockersOf(3));
        Note(held, "other");
        Assert.Empty(BlockersOf(3));
    }

    [Fact]
    public void Holder_ThatWaitsForTooMuch_IsRememberedByTheLast()
    {
        var held = _rig.Acquire(1).Only(AnswerKind.Granted);
        _rig.Acquire(2, wait: 60);

        foreach (var at in Enumerable.Range(0, 100))
        {
            Note(held, $"other/{at}");
        }

        var awaits = Assert.Single(BlockersOf(2)).Awaits;
        Assert.Equal(64, awaits.Count);
        Assert.Equal("other/99", awaits[^1].Key.Value);
    }

    [Fact]
    public void Readers_BlockAWriter_AndWhoWaitsBehindIt()
    {
        var one = _rig.Read(1).Only(AnswerKind.Granted);
        var other = _rig.Read(2).Only(AnswerKind.Granted);
        _rig.Acquire(3, wait: 60);
        _rig.Read(4, wait: 60);

        Note(one, "a");
        Note(other, "b");

        Assert.Equal(2, BlockersOf(3).Count);
        Assert.Equal(2, BlockersOf(4).Count);
    }

    [Fact]
    public void Reader_BlocksNoUpgradeableOne_ButTheUpgradeableReaderDoes()
    {
        var reader = _rig.Read(1).Only(AnswerKind.Granted);
        var upgradeable = _rig.Acquire(2, mode: LockMode.Upgradeable).Only(AnswerKind.Granted);
        _rig.Acquire(3, wait: 60, mode: LockMode.Upgradeable);
        Note(reader, "a");
        Assert.Empty(BlockersOf(3));
        Note(upgradeable, "b");
        Assert.Equal("b", Assert.Single(Assert.Single(BlockersOf(3)).Awaits).Key.Value);

        _rig.Upgrade(upgradeable, 4, wait: 60);

        Assert.Equal("a", Assert.Single(Assert.Single(BlockersOf(4)).Awaits).Key.Value);
        Assert.Equal(2, BlockersOf(3).Count);
    }

    [Fact]
    public void Permits_BlockOnlyWhoDoesNotFitBesideThem()
    {
        var big = _rig.Take(1, limit: 3, permits: 2).Only(AnswerKind.Granted);
        var small = _rig.Take(2, limit: 3).Only(AnswerKind.Granted);
        _rig.Take(3, limit: 3, permits: 2, wait: 60);
        Note(small, "a");
        Note(big, "b");

        Assert.Equal("b", Assert.Single(Assert.Single(BlockersOf(3)).Awaits).Key.Value);
    }

    [Fact]
    public void Wait_OfAHolder_IsShownUntilItIsNoLongerReported()
    {
        var held = _rig.Acquire(1, ttl: 600).Only(AnswerKind.Granted);
        Note(held, "first");
        for (var i = 0; i < 100; i++)
        {
            Note(held, "second");
        }

        Assert.Equal(["first", "second"], _rig.Snapshot().Holder!.WaitsFor.Select(static key => key.Value));
        _rig.Advance(Memory.TotalSeconds);
        Assert.Empty(_rig.Snapshot().Holder!.WaitsFor);
    }

    /// <summary>Two have one of two permits each, and each wants another.</summary>
    [Fact]
    public void Permits_OfTheWaiterItself_StayTaken()
    {
        var one = _rig.Take(1, limit: 2).Only(AnswerKind.Granted);
        var other = _rig.Take(2, limit: 2).Only(AnswerKind.Granted);
        _rig.Take(3, limit: 2, wait: 60);
        _rig.Take(4, limit: 2, wait: 60);
        Assert.Empty(BlockersOf(3));

        _rig.Machine.NoteAwaited(one.Lease, Awaited(Some.Key.Value, 3), Memory, _rig.Now);
        _rig.Machine.NoteAwaited(other.Lease, Awaited(Some.Key.Value, 4), Memory, _rig.Now);

        Assert.Equal(2, BlockersOf(3).Count);
        Assert.Equal(2, BlockersOf(4).Count);
    }

    private static AwaitedLock Awaited(string key, int request) =>
        new(LockKey.Parse(key), Some.Request(request).ToString(), DateTimeOffset.UnixEpoch);

    private void Note(Answer held, string key) =>
        _rig.Machine.NoteAwaited(held.Lease, Awaited(key, 99), Memory, _rig.Now);

    private List<Blocker> BlockersOf(int request, bool byName = false) => _rig.Machine.BlockersOf(
        byName ? default : Some.Request(request), Some.Request(request).ToString(), _rig.Now);
}
