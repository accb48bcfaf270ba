using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Readers hold the lock together, a writer alone.</summary>
public class ReaderTests
{
    private readonly Rig _rig = new(manualStore: true);

    [Fact]
    public void Readers_HoldTogether_WithOneTokenAndOneLeaseInTheStore()
    {
        _rig.Read(1);
        var group = _rig.Effect.Lease;
        var first = _rig.Placed().Only(AnswerKind.Granted);

        var second = _rig.Read(2).Only(AnswerKind.Granted);

        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);
        Assert.Equal(first.Token, second.Token);
        Assert.Equal(3, new[] { group, first.Lease, second.Lease }.Distinct().Count());
        _rig.Release(first.Lease).Only(AnswerKind.Released);
        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);
        _rig.Release(second.Lease).Only(AnswerKind.Released);
        Assert.Equal((StoreVerb.Remove, group), (_rig.Effect.Verb, _rig.Effect.Lease));
    }

    [Fact]
    public void Writer_Waits_AndReadersBehindItToo()
    {
        var first = Granted(1);
        _rig.Acquire(2, wait: 60);
        _rig.Read(3, wait: 60);
        Assert.Empty(_rig.Read(4, wait: 60));
        _rig.Read(5).Only(AnswerKind.Busy);

        _rig.Release(first.Lease);
        var writer = _rig.Placed().To(2, AnswerKind.Granted);
        Assert.True(writer.Token > first.Token);
        _rig.Release(2);

        Assert.Equal(StoreVerb.Replace, _rig.Effect.Verb);
        var readers = _rig.Placed();
        Assert.Equal(
            [Some.Request(3), Some.Request(4)],
            readers.Where(answer => answer.Kind == AnswerKind.Granted).Select(answer => answer.Request));
        Assert.All(readers, answer => Assert.True(answer.Token > writer.Token));
    }

    [Fact]
    public void Readers_BehindAWriterThatGivesUp_ReadAtOnce()
    {
        Granted(1);
        _rig.Acquire(2, wait: 60);
        _rig.Read(3, wait: 60);

        _rig.Cancel(2).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Reader_ThatDies_EndsAlone_AndTheLastOneFreesTheLock()
    {
        var dies = Granted(1, ttl: 10);
        var lives = _rig.Read(2, ttl: 10).Only(AnswerKind.Granted);
        _rig.Acquire(3, wait: 60);
        _rig.Advance(8);
        _rig.Renew(lives.Lease, 10);
        _rig.Placed().Only(AnswerKind.Renewed);
        _rig.Advance(4);

        _rig.Renew(dies.Lease, 10).Only(AnswerKind.Lost);
        Assert.Equal(1, _rig.Snapshot().HolderCount);
        _rig.Release(lives.Lease);

        Assert.Equal(StoreVerb.Replace, _rig.Effect.Verb);
        _rig.Placed().To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Reader_OfAShortTime_IsOverAfterIt_ThoughOthersReadOn()
    {
        Granted(1, ttl: 60);
        var brief = _rig.Read(2, ttl: 1).Only(AnswerKind.Granted);
        Assert.Equal(TimeSpan.FromSeconds(1), brief.ValidFor);

        _rig.Advance(1.5);

        _rig.Renew(brief.Lease, 1).Only(AnswerKind.Lost);
        Assert.Equal(LockState.Held, _rig.Snapshot().State);
    }

    [Fact]
    public void Renewals_OfManyReaders_AreFewWritesToTheStore()
    {
        var leases = new List<LeaseId> { Granted(1, ttl: 30).Lease };
        leases.AddRange(Enumerable.Range(2, 99).Select(at => _rig.Read(at).Only(AnswerKind.Granted).Lease));
        var writes = 0;
        for (var turn = 0; turn < 10; turn++)
        {
            _rig.Advance(10);
            foreach (var lease in leases)
            {
                _rig.Renew(lease);
                if (_rig.Effect.Verb == StoreVerb.Extend)
                {
                    writes++;
                    _rig.Placed();
                }
            }
        }

        Assert.InRange(writes, 5, 20);
        Assert.Equal(100, _rig.Snapshot().HolderCount);
    }

    [Fact]
    public void Restart_WithReaders_LetsThemGoOn_AndNoWriterInBeforeAllMayBeOver()
    {
        var before = Granted(1, ttl: 10);
        var stored = _rig.Machine.Leave(_rig.Now).Lease!;
        var after = new Rig(durable: true) { Now = _rig.Now };
        after.Load(stored);
        after.Acquire(7, wait: 60);

        after.Renew(before.Lease, 10).Only(AnswerKind.Renewed);
        after.Release(before.Lease).Only(AnswerKind.Released);
        Assert.Equal(LockState.Held, after.Snapshot().State);

        after.Advance(11).To(7, AnswerKind.Granted);
    }

    [Fact]
    public void Scope_ThatReads_ReadsAgainBesideAWaitingWriter_AndMayNotWrite()
    {
        _rig.Read(1, scope: "a");
        _rig.Placed();
        _rig.Acquire(2, wait: 60);

        _rig.Read(3, scope: "a").Only(AnswerKind.Granted);
        Assert.Equal("mode", _rig.Acquire(4, wait: 60, scope: "a").Only(AnswerKind.Rejected).Violation!.Field);
    }

    [Fact]
    public void Revoke_OfReaders_EndsThemAll()
    {
        var first = Granted(1);
        var second = _rig.Read(2).Only(AnswerKind.Granted);

        _rig.Revoke(first.Token).Only(AnswerKind.Revoked);

        Assert.Equal(EndReason.Revoked, _rig.Renew(first.Lease).Only(AnswerKind.Lost).Reason);
        Assert.Equal(EndReason.Revoked, _rig.Renew(second.Lease).Only(AnswerKind.Lost).Reason);
    }

    private Answer Granted(int request, double ttl = 30)
    {
        _rig.Read(request, ttl: ttl);
        return _rig.Placed().Only(AnswerKind.Granted);
    }
}
