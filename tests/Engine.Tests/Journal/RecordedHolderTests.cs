using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Readers and permits on a store that records them.</summary>
public class RecordedHolderTests
{
    private readonly Activations _key = new();
    private readonly Rig _first;

    public RecordedHolderTests() => _first = _key.Start();

    [Fact]
    public void Changes_ThatArriveDuringAWrite_ShareTheNextAndAreAnsweredAfterIt()
    {
        var held = _key.Take(_first, 1, limit: 9);

        Answer[] early =
            [.. _first.Take(2, 9), .. _first.Take(3, 9), .. _first.Take(4, 9), .. _first.Release(held.Lease)];

        Assert.Empty(early);
        _first.AnswerFrom(_key.Store).Only(AnswerKind.Granted);
        Assert.Equal(
            [AnswerKind.Granted, AnswerKind.Granted, AnswerKind.Released],
            _first.AnswerFrom(_key.Store).Select(static answer => answer.Kind));
        Assert.Equal(StoreVerb.None, _first.Effect.Verb);
    }

    [Fact]
    public void Release_ThatIsStoredWhileTheLastHolderLeaves_IsAnsweredBeforeTheLeaseIsRemoved()
    {
        var first = _key.Take(_first, 1);
        var last = _key.Take(_first, 2);
        _first.Release(first.Lease);
        var call = _first.LastCall;
        _first.Release(last.Lease);

        Assert.Equal(new CallId(call), _first.AnswerFrom(_key.Store).Only(AnswerKind.Released).Call);

        Assert.Equal(StoreVerb.Remove, _first.Effect.Verb);
        _first.AnswerFrom(_key.Store).Only(AnswerKind.Released);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(1000)]
    public void Write_WithAnyNumberOfHolders_HasAFewLinesOnAverage(int holders)
    {
        const int Renewals = 3000;
        var leases = Enumerable.Range(1, holders).Select(each => _key.Take(_first, each, holders).Lease).ToArray();
        var lines = 0;

        for (var i = 0; i < Renewals; i++)
        {
            _first.Renew(leases[i % holders]);
            lines += _first.Effect.Journal!.Latest.AsSpan().Count('\n');
            _first.AnswerFrom(_key.Store);
        }

        Assert.InRange(lines, Renewals, 5 * Renewals);
        Assert.InRange(_key.Store.Load(_key.Now).Lease!.Journal!.Text.AsSpan().Count('\n'), holders, 3 * holders);
    }

    /// <summary>Thousands of grains that repeat their writes keep a slow store from recovering.</summary>
    [Fact]
    public void Renewal_ThatFails_IsLeftToItsHolderToRepeat()
    {
        var held = _key.Take(_first, 1).Lease;
        _first.Renew(held);
        _first.Failed().Only(AnswerKind.Unavailable);

        _first.Advance(5);

        Assert.Equal(StoreVerb.None, _first.Effect.Verb);
        _first.Renew(held);
        _first.AnswerFrom(_key.Store).Only(AnswerKind.Renewed);
    }

    [Fact]
    public void Release_WhoseWriteFailsWithARenewal_IsRepeatedUntilItIsStored()
    {
        var (stays, leaves) = (_key.Take(_first, 1).Lease, _key.Take(_first, 2).Lease);
        _first.Release(leaves);
        _first.Renew(stays);
        _first.Failed();
        _first.Failed();

        _first.Advance(1);
        _first.AnswerFrom(_key.Store);

        Assert.Equal(AnswerKind.Lost, _key.Ask(_key.Start(), rig => rig.Renew(leaves)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Upgrade_ThatFailsAtAnOutdatedActivation_DoesNotUndoTheOneOfItsSuccessor(bool recordsHolders)
    {
        var outdated = _key.Start(recordsHolders);
        var reader = _key.Run(outdated, static rig => rig.Acquire(1, mode: LockMode.Upgradeable))
            .Only(AnswerKind.Granted);
        var successor = _key.Start(recordsHolders);
        var left = outdated.Machine.Leave(outdated.Now);
        successor.Machine.TakeOver(left, successor.Moment);
        _key.Run(successor, rig => rig.Renew(reader.Lease)).Only(AnswerKind.Renewed);
        _key.Run(successor, rig => rig.Upgrade(reader, 2, wait: 60)).Only(AnswerKind.Granted);
        outdated.Now = _key.Now += TimeSpan.FromSeconds(1);

        outdated.Upgrade(reader, 2);
        _key.Run(outdated, static rig => rig.Failed());

        Assert.Equal(reader.Lease, _key.Store.LeaseAt(_key.Now));
    }

    [Fact]
    public void Holder_OfALockThatIsAlwaysBeingWritten_StillExpires()
    {
        _key.Take(_first, 1, ttl: 1);
        var busy = _key.Take(_first, 2).Lease;
        _first.Renew(busy);

        for (var i = 0; i < 20; i++)
        {
            _first.Freeze(0.1);
            _first.Renew(busy);
            _first.AnswerFrom(_key.Store);
        }

        Assert.Equal(1, _first.Snapshot().HolderCount);
    }

    [Theory]
    [InlineData(4.9, AnswerKind.Renewed)]
    [InlineData(5.1, AnswerKind.Lost)]
    public void Permit_AfterACrash_LastsForItsOwnTtl(double downtime, AnswerKind expected)
    {
        _key.Take(_first, 1, ttl: 600);
        var brief = _key.Take(_first, 2, ttl: 5).Lease;
        _key.Now += TimeSpan.FromSeconds(downtime);

        Assert.Equal(expected, _key.Ask(_key.Start(), rig => rig.Resume(brief)));
    }

    [Fact]
    public void Acquire_ThatIsRepeatedAfterACrash_GetsTheSamePermit()
    {
        _key.Take(_first, 1);
        var granted = _key.Take(_first, 2);

        var again = _key.Take(_key.Start(), 2);

        Assert.Equal((granted.Lease, granted.Token), (again.Lease, again.Token));
    }

    [Fact]
    public void Acquire_ThatIsRepeatedAfterItsPermitExpiredDuringAMigration_GetsNoSecondOne()
    {
        _key.Take(_first, 1, ttl: 600);
        _key.Take(_first, 2, ttl: 5);
        var left = _first.Leave();
        _key.Now += TimeSpan.FromSeconds(6);
        var next = _key.Start();

        next.Machine.TakeOver(left, next.Moment);
        next.Take(2, limit: 2, wait: 60);
        var state = _key.Store.Load(_key.Now);

        Assert.Contains(
            next.Machine.StoreLoaded([state.Lease!], state.Fence, next.Moment).Answers.ToArray(),
            static answer => answer is { Kind: AnswerKind.Ended, Reason: EndReason.Expired });
    }

    [Fact]
    public void Acquire_WithAnotherLimitAfterACrash_IsRejected()
    {
        _key.Take(_first, 1);

        Assert.Equal(AnswerKind.Rejected, _key.Ask(_key.Start(), rig => rig.Take(2, limit: 3)));
    }

    [Fact]
    public void Waiter_WhosePermitCouldNotBeRecorded_KeepsItsPositionAndIsGrantedLater()
    {
        _key.Take(_first, 1);
        _first.Take(2, 2, wait: 60);
        _first.Take(3, 2, wait: 60);

        Assert.Empty(_first.Failed());
        _key.Now += TimeSpan.FromSeconds(5);

        Assert.Equal(Some.Request(2), _key.Run(_first, rig => rig.Expire()).Only(AnswerKind.Granted).Request);
        Assert.DoesNotContain(_first.Facts, static fact => fact.IsLoss);
    }

    [Fact]
    public void Release_ThatTheStoreMissed_IsWrittenBeforeTheKeyMigrates()
    {
        _key.Take(_first, 1);
        var released = _key.Take(_first, 2).Lease;
        _first.Release(released);
        Assert.Contains(_first.Failed(), answer => answer is { Kind: AnswerKind.Released, AwaitsStore: true });
        Assert.True(_first.Machine.OwesStore);

        _key.Run(_first, rig => rig.Drain());

        Assert.False(_first.Machine.OwesStore);
        Assert.Equal(AnswerKind.Lost, _key.Ask(_key.Start(), rig => rig.Renew(released)));
    }

    [Fact]
    public void Release_OfTheLastLoadedHolder_LeavesOneThatWasAdmittedSinceTheLoad()
    {
        var loaded = _key.Take(_first, 1).Lease;
        var second = _key.Start();
        second.Load(_key.Store.Load(_key.Now).Lease, _key.Store.Fence);
        var later = _key.Take(_first, 2, ttl: 5).Lease;

        Assert.Equal(AnswerKind.Released, _key.Ask(second, rig => rig.Release(loaded)));

        Assert.Equal(AnswerKind.Busy, _key.Ask(second, rig => rig.Acquire(3)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(second, rig => rig.Renew(later)));
        Assert.Equal(AnswerKind.Lost, _key.Ask(_key.Start(), rig => rig.Renew(loaded)));
    }

    [Fact]
    public void Holders_ThatCallTwoActivations_LoseNothingAndLeaveTheLockFree()
    {
        var one = _key.Take(_first, 1).Lease;
        var second = _key.Start();
        var two = _key.Take(second, 2).Lease;

        Assert.Equal(AnswerKind.Busy, _key.Ask(_first, rig => rig.Take(3, 2)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(_first, rig => rig.Renew(one)));
        Assert.Equal(AnswerKind.Released, _key.Ask(second, rig => rig.Release(two)));
        Assert.Equal(AnswerKind.Released, _key.Ask(_first, rig => rig.Release(one)));

        Assert.Equal(AnswerKind.Granted, _key.Ask(second, rig => rig.Acquire(4)));
        Assert.DoesNotContain(_first.Facts.Concat(second.Facts), static fact => fact.IsLoss);
    }

    [Fact]
    public void Permit_ThatWasReleasedAtTheNextActivation_IsNotReportedAsLostByTheFirst()
    {
        var one = _key.Take(_first, 1).Lease;
        var second = _key.Start();
        var two = _key.Take(second, 2).Lease;
        Assert.Equal(AnswerKind.Released, _key.Ask(second, rig => rig.Release(one)));
        Assert.Equal(AnswerKind.Released, _key.Ask(second, rig => rig.Release(two)));

        Assert.Equal(AnswerKind.Granted, _key.Ask(_first, rig => rig.Take(3, 2)));

        Assert.DoesNotContain(_first.Facts, static fact => fact.IsLoss);
    }
}
