namespace LockActors.Engine.Tests;

/// <summary>A write times out, its request ends, and the write reaches the store after its removal.</summary>
public sealed class AbandonedWriteTests
{
    private readonly Activations _key = new();
    private readonly Rig _rig;
    private readonly StoreEffect _write;
    private readonly TimeSpan _failedAt;

    public AbandonedWriteTests()
    {
        _rig = _key.Start();
        _rig.Load(null);
        _rig.Acquire(1);
        _write = _rig.Effect;
        _failedAt = _key.Now;
        _rig.Failed().Only(AnswerKind.Unavailable);
    }

    [Theory]
    [InlineData(0.5, 1)]
    [InlineData(1.1, 3)]
    [InlineData(3.1, 7)]
    public void Lease_ThatArrivesLate_IsRemovedInTheNextRound(double arrivesAt, double removedAt)
    {
        RunUntil(arrivesAt);
        _key.Store.Apply(_write, _key.Now);

        RunUntil(removedAt - 0.01);
        Assert.Equal(_write.Lease, _key.Store.LeaseAt(_key.Now));

        RunUntil(removedAt);
        Assert.True(_key.Store.LeaseAt(_key.Now).IsNone);
    }

    /// <summary>A quorum reports a removal as done even if the write has yet to reach some or all of its masters.
    /// </summary>
    [Fact]
    public void Lease_ThatArrivesAfterARemovalWasDone_IsRemovedInTheNextRound()
    {
        _key.Store.Apply(_write, _key.Now);
        RunUntil(0.5);
        Assert.True(_key.Store.LeaseAt(_key.Now).IsNone);
        _key.Store.LoseData(withFence: true);
        _key.Store.Apply(_write, _key.Now);
        Assert.Equal(_write.Lease, _key.Store.LeaseAt(_key.Now));

        RunUntil(1);

        Assert.True(_key.Store.LeaseAt(_key.Now).IsNone);
    }

    [Fact]
    public void Key_UntilTheLastRound_IsNotIdle()
    {
        RunUntil(6.9);
        Assert.False(_rig.Machine.IsIdle(_rig.Moment, TimeSpan.Zero));

        RunUntil(7);
        Assert.True(_rig.Machine.IsIdle(_rig.Moment, TimeSpan.Zero));
    }

    [Fact]
    public void Removal_AfterALaterGrant_IsNotRepeated()
    {
        RunUntil(0.5);
        var lease = _key.Run(_rig, static rig => rig.Acquire(2)).Only(AnswerKind.Granted).Lease;
        _key.Run(_rig, rig => rig.Release(lease));

        Assert.True(_rig.Machine.IsIdle(_rig.Moment, TimeSpan.Zero));
    }

    [Fact]
    public void Try_WhoseWriteIsOvertakenByRepeatedRemovals_IsGrantedAfterThem()
    {
        for (var request = 2; request < 4; request++)
        {
            RunUntil(request / 10.0);
            _rig.Acquire(request);
            _rig.Failed();
        }

        _rig.Freeze(0.5);
        _rig.Acquire(4);
        _rig.Advance(2);
        _key.Now = _rig.Now;

        _key.Run(_rig, static _ => []).Only(AnswerKind.Granted);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Try_ThatMeetsAWriteWhichHasArrivedAfterItsRemoval_IsGranted(int request)
    {
        var key = new Activations();
        var rig = key.Start();
        var late = AbandonWrite(key, rig);
        key.Store.Apply(late, key.Now);

        key.Run(rig, each => each.Acquire(request, lease: 9)).To(request, AnswerKind.Granted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Write_ThatArrivesAfterAnEarlierLeaseWasLoaded_IsStillRemoved(bool hasLastCallFailed)
    {
        var key = new Activations();
        var (other, rig) = (key.Start(), key.Start());
        rig.Load(null);
        var earlier = key.Run(other, static each => each.Acquire(7)).Only(AnswerKind.Granted).Lease;
        key.Now += TimeSpan.FromSeconds(1);
        var late = AbandonWrite(key, rig);
        key.Run(rig, static each => each.Acquire(2, wait: 0.1, hold: 0));
        if (hasLastCallFailed)
        {
            rig.Advance(0.2);
            rig.Acquire(3);
            rig.Failed().Only(AnswerKind.Unavailable);
        }

        key.Run(other, each => each.Release(earlier));
        key.Store.Apply(late, key.Now);
        key.Now += TimeSpan.FromSeconds(1);

        key.Run(rig, static each => each.Expire());

        Assert.True(key.Store.LeaseAt(key.Now).IsNone);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public void Removal_OfAWaitersEarlierWriteThatArrivesAfterItsGrant_LeavesItsLease(LockMode mode)
    {
        var key = new Activations();
        var rig = key.Start(recordsHolders: false);
        rig.Acquire(1, wait: 60, mode: mode);
        rig.Load(null);
        key.Store.Apply(rig.Effect, key.Now);
        rig.Failed();
        rig.Renew(9);
        rig.AnswerFrom(key.Store);
        rig.Advance(0.05);
        rig.Failed();
        rig.Advance(0.1);
        var removal = rig.Effect;
        key.Now = rig.Now;
        key.Run(rig, static _ => []).To(1, AnswerKind.Granted);

        key.Store.Apply(removal, key.Now);

        Assert.Equal(StoreVerb.Remove, removal.Verb);
        Assert.False(key.Store.LeaseAt(key.Now).IsNone);
    }

    private void RunUntil(double seconds)
    {
        var target = _failedAt + TimeSpan.FromSeconds(seconds);
        while (_rig.Deadline <= target)
        {
            _key.Now = _rig.Deadline;
            _key.Run(_rig, static rig => rig.Expire());
        }

        _rig.Now = _key.Now = target;
    }

    /// <summary>Lets the write of a try-acquire time out, and the store answer its removal.</summary>
    /// <returns>The write, which has yet to arrive.</returns>
    private static StoreEffect AbandonWrite(Activations key, Rig rig)
    {
        rig.Now = key.Now;
        rig.Acquire(1);
        if (rig.Effect.Verb == StoreVerb.Load)
        {
            rig.Load(null);
        }

        var write = rig.Effect;
        rig.Failed();
        key.Now += Backoff.First;
        key.Run(rig, static each => each.Expire());
        return write;
    }
}
