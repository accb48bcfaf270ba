using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A waiter's write has an unknown outcome. The key is loaded, and the next write has a new lease id.
/// </summary>
public sealed class RepeatedWriteTests
{
    private readonly Activations _key = new();
    private readonly List<StoreEffect> _calls = [];
    private Rig _rig;

    public RepeatedWriteTests()
    {
        _rig = _key.Start();
        _rig.Load(null);
    }

    private StoreEffect[] Writes => [.. _calls.Where(IsWrite)];

    [Theory]
    [InlineData(LockMode.Exclusive, false)]
    [InlineData(LockMode.Exclusive, true)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Semaphore, true)]
    public void Write_AfterAFailure_HasANewIdAndReplacesTheStoredOne(LockMode mode, bool isStored)
    {
        var first = FailFirstWrite(mode);
        if (isStored)
        {
            _key.Store.Apply(first, _key.Now);
        }

        RunFor(0.05).To(1, AnswerKind.Granted);

        var write = isStored ? StoreVerb.Replace : StoreVerb.Place;
        Assert.Equal([StoreVerb.Load, write], _calls.Select(each => each.Verb));
        Assert.NotEqual(first.Lease, _calls[1].Lease);
        Assert.Equal(_calls[1].Lease, _key.Store.LeaseAt(_key.Now));
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public void Write_ThatArrivesAfterTheLoad_IsReplaced(LockMode mode)
    {
        var first = FailFirstWrite(mode);
        _rig.Advance(0.05);
        _key.Now = _rig.Now;
        _rig.AnswerFrom(_key.Store);
        _key.Store.Apply(first, _key.Now);

        RunFor(0).To(1, AnswerKind.Granted);

        Assert.Equal(first.Lease, Writes[^1].Old);
    }

    /// <summary>A standby may have offered the first write to the caller, whose confirmation may arrive late.</summary>
    [Fact]
    public void Reader_OfTheSecondWrite_HasANewIdToo()
    {
        var first = FailFirstWrite(LockMode.Shared);

        var grant = RunFor(0.05).To(1, AnswerKind.Granted);

        Assert.NotEqual(Some.Lease(1).In(Writes[^1].Lease, permits: 1), grant.Lease);
        Assert.True(grant.Lease.IsIn(Writes[^1].Lease));
    }

    /// <summary>A Redlock master that has removed the first write gets no lease whose id begins alike.</summary>
    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Write_AfterAFailure_KeepsOnlyTheFirstEightDigitsOfItsId(LockMode mode)
    {
        var first = FailFirstWrite(mode).Lease.Reveal();

        RunFor(0.05).To(1, AnswerKind.Granted);

        var second = Writes[^1].Lease.Reveal();
        Assert.Equal(first[..8], second[..8]);
        Assert.NotEqual(first[8..16], second[8..16]);
    }

    [Theory]
    [InlineData(LockMode.Exclusive, 0)]
    [InlineData(LockMode.Shared, 3)]
    [InlineData(LockMode.Semaphore, 3)]
    public void Write_ThatCouldJoinItsRetry_IsRemovedWhileThatIsHeld(LockMode mode, int removals)
    {
        _rig = new(manualStore: true, durable: true, sharesReaders: true) { Now = _key.Now };
        _rig.Load(null);
        var first = FailFirstWrite(mode);
        RunFor(0.05).To(1, AnswerKind.Granted);
        var second = Writes[^1].Lease;

        RunFor(10);

        var removed = _calls.Where(static call => call.Verb == StoreVerb.Remove).Select(static call => call.Lease);
        Assert.Equal(Enumerable.Repeat(first.Lease, removals), removed);
        Assert.Equal(second, _key.Store.LeaseAt(_key.Now));
        Assert.NotEqual(first.Lease, second);
    }

    /// <summary>The store refuses it beside its retry, but afterwards it joins the leases of other services.</summary>
    [Theory]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Write_ThatArrivesAfterTheReleaseOfItsRetry_IsReplacedInsteadOfAdopted(LockMode mode)
    {
        _rig = new(manualStore: true, durable: true, sharesReaders: true, recordsHolders: true) { Now = _key.Now };
        _rig.Load(null);
        var first = FailFirstWrite(mode);
        var holder = RunFor(0.05).To(1, AnswerKind.Granted).Lease;
        RunFor(1.5);
        Assert.DoesNotContain(_calls, static call => call.Verb == StoreVerb.Remove);
        _key.Run(_rig, rig => rig.Release(holder));
        _key.GoBackTo(new());
        _key.Store.Apply(first, _key.Now);

        _rig.Acquire(2, wait: 60);

        RunFor(0).To(2, AnswerKind.Granted);
        Assert.Equal(first.Lease, Writes[^1].Old);
    }

    [Fact]
    public void Write_ThatArrivesAfterALaterOneHasFailedAndItsWaiterHasLeft_IsRemoved()
    {
        var first = FailFirstWrite();
        RunFor(0.1, IsWrite);
        _key.Run(_rig, static rig => rig.Cancel(1));
        _key.Store.Apply(first, _key.Now);

        RunFor(1);

        Assert.True(_key.Store.LeaseAt(_key.Now).IsNone);
    }

    [Fact]
    public void Lease_WhileTheStoreIsDown_IsNotWrittenAgainAndIsRemovedAfterItsWaiterHasLeft()
    {
        _key.Store.Apply(FailFirstWrite(wait: 10), _key.Now);

        RunFor(10, static _ => true).To(1, AnswerKind.Unavailable);
        RunFor(2);

        Assert.Empty(Writes);
        Assert.True(_key.Store.LeaseAt(_key.Now).IsNone);
    }

    /// <summary>A full Redis and one in its grace period still answer loads and removals. One without enough replicas
    /// also keeps the writes that it reports as failed.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Waiter_WhileOnlyWritesFail_BacksOffAndEndsAsUnavailable(bool areStored)
    {
        FailFirstWrite(wait: 20);

        RunFor(20, IsWrite, areStored).To(1, AnswerKind.Unavailable);

        // The pauses double from 50 ms, and are 2 s from the seventh on.
        Assert.Equal(14, Writes.Length);
        Assert.Distinct(Writes.Select(static write => write.Lease));
    }

    [Fact]
    public void Removals_AfterALongSeriesOfFailedWrites_ConcernOnlyTheLatest()
    {
        FailFirstWrite(wait: 600);
        RunFor(600, IsWrite);

        RunFor(60);

        var removed = _calls.Where(static call => call.Verb == StoreVerb.Remove).Select(static call => call.Lease);
        Assert.Equal(Writes[^4..].Select(static write => write.Lease).ToHashSet(), [.. removed]);
        Assert.True(_rig.Machine.IsIdle(_rig.Moment, TimeSpan.Zero));
    }

    private static bool IsWrite(StoreEffect call) => call.Verb is StoreVerb.Place or StoreVerb.Replace;

    private StoreEffect FailFirstWrite(LockMode mode = LockMode.Exclusive, double wait = 60)
    {
        _rig.Acquire(1, wait, mode: mode, limit: mode == LockMode.Semaphore ? 2 : 0);
        var write = _rig.Effect;
        _rig.Failed();
        return write;
    }

    /// <param name="fails">Which store calls fail. Default: none.</param>
    /// <param name="takesEffect">Whether the store makes a change although its call fails.</param>
    private Answer[] RunFor(double seconds, Func<StoreEffect, bool>? fails = null, bool takesEffect = false)
    {
        var until = _key.Now + TimeSpan.FromSeconds(seconds);
        List<Answer> answers = [];
        while (_rig.Effect.Verb != StoreVerb.None || _rig.Deadline <= until)
        {
            Assert.True(_calls.Count < 2_000, "The machine keeps calling the store.");
            if (_rig.Effect.Verb == StoreVerb.None)
            {
                _key.Now = _rig.Now = _rig.Deadline;
                answers.AddRange(_rig.Expire());
                continue;
            }

            _calls.Add(_rig.Effect);
            var hasFailed = fails?.Invoke(_rig.Effect) == true;
            if (hasFailed && takesEffect)
            {
                _key.Store.Apply(_rig.Effect, _key.Now);
            }

            answers.AddRange(hasFailed ? _rig.Failed() : _rig.AnswerFrom(_key.Store));
        }

        _key.Now = _rig.Now = until;
        return [.. answers];
    }
}
