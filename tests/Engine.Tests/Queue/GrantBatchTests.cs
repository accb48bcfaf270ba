using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>One write serves all waiters that fit, on a store that counts permits and records holders.</summary>
public class GrantBatchTests
{
    private const int Limit = 2000;

    private readonly Rig _rig = new(manualStore: true, durable: true, sharesReaders: true, recordsHolders: true);
    private readonly Answer _holder;

    public GrantBatchTests()
    {
        _rig.Load(null);
        _rig.Take(1, Limit);
        _holder = _rig.Placed().Only(AnswerKind.Granted);
        _rig.Renew(_holder.Lease);
    }

    [Fact]
    public void Waiters_ThatArriveDuringAWrite_AreRecordedAndGrantedByTheNext()
    {
        QueueBehindTheRenewal(2, 100);
        var recorded = JournalFormat.ReadHolders(_rig.Effect.Batch!.Journal!.ToText())!;

        var grants = _rig.PlacedInFull();

        Assert.Equal(Requests(2, 100), grants.Select(static grant => grant.Request));
        Assert.Equal(
            recorded.Select(static each => (each.Lease, each.Token)),
            grants.Prepend(_holder).Select(static each => (each.Lease, each.Token)));
        Assert.Equal(StoreVerb.None, _rig.Effect.Verb);
    }

    /// <summary>The rig checks that the stored lease covers each grant.</summary>
    [Theory]
    [InlineData(LockMode.Semaphore, false)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Shared, true)]
    public void Waiters_WithDifferentTtls_EachGetTheirOwn(LockMode mode, bool isBehindWriter)
    {
        double[] ttls = [40, 5, 300, 60];
        var limit = mode == LockMode.Semaphore ? Limit : 0;
        var rig = new Rig(manualStore: true, durable: true, sharesReaders: true, recordsHolders: true);
        rig.Load(null);
        _ = isBehindWriter ? rig.Acquire(1) : rig.Acquire(1, mode: mode, limit: limit);
        var first = rig.Placed().Only(AnswerKind.Granted);
        _ = isBehindWriter ? rig.Release(first.Lease) : rig.Renew(first.Lease);

        var answers = ttls
            .SelectMany((ttl, at) => rig.Acquire(2 + at, 60, ttl: ttl, mode: mode, limit: limit)).ToList();
        while (rig.Effect.Verb != StoreVerb.None)
        {
            answers.AddRange(rig.PlacedInFull());
        }

        Assert.Equal(ttls, Grants([.. answers]).Select(static grant => grant.ValidFor.TotalSeconds));
    }

    [Fact]
    public void Batch_OfMoreWaitersThanTokensNearTheClock_IsSplit()
    {
        QueueBehindTheRenewal(2, 1010);

        Assert.InRange(_rig.Effect.LastToken.Value - _rig.Moment.UnixMicroseconds, 900, 1000);
        _rig.Freeze(0.002);
        Assert.Equal(1010, _rig.PlacedInFull().Length + _rig.PlacedInFull().Length);
    }

    [Fact]
    public void LastHolder_ThatLeavesDuringTheWrite_EndsNeitherTheLeaseNorTheBatch()
    {
        QueueBehindTheRenewal(2, 10);

        Assert.Empty(_rig.Release(_holder.Lease));

        Assert.Equal(Requests(2, 10), _rig.PlacedInFull().Select(static grant => grant.Request));
        Assert.Equal((StoreVerb.Extend, 10), (_rig.Effect.Verb, _rig.Effect.Permits));
        _rig.PlacedInFull().Only(AnswerKind.Released);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LastHolder_ThatLeavesDuringAWriteWhichDoesNotSucceed_EndsTheLease(bool isRefused)
    {
        QueueBehindTheRenewal(2, 10);
        _rig.Release(_holder.Lease);

        _ = isRefused ? _rig.Refused(StoreRefusalKind.Absent) : _rig.Failed();
        _rig.Advance(1);

        Assert.Equal(StoreVerb.Replace, _rig.Effect.Verb);
        Assert.Equal(10, Grants(_rig.PlacedInFull()).Length);
    }

    [Fact]
    public void Waiter_ThatLeavesDuringTheWrite_IsTakenOutOfTheJournal()
    {
        QueueBehindTheRenewal(2, 3);
        _rig.Cancel(3);

        var grants = _rig.PlacedInFull();

        Assert.Equal([Some.Request(2), Some.Request(4)], grants.Select(static grant => grant.Request));
        Assert.Equal(3, _rig.Effect.Permits);
        Assert.Equal([Some.Request(1), Some.Request(2), Some.Request(4)], RecordedRequests());
    }

    [Fact]
    public void Permits_OfWaitersThatLeaveDuringAWriteWithoutAJournal_AreReturnedAtOnce()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Take(1, Limit);
        rig.Placed();
        rig.Take(2, Limit, wait: 60);
        rig.Cancel(2);

        rig.PlacedInFull();

        Assert.Equal((StoreVerb.Extend, 1), (rig.Effect.Verb, rig.Effect.Permits));
    }

    [Fact]
    public void Batch_ThatTheStoreServesInPart_IsRecordedAsFarAsItFitsBeforeAnyWaiterIsTold()
    {
        QueueBehindTheRenewal(2, 100);

        Assert.Empty(_rig.Placed(permits: 3, fence: _rig.Effect.LastToken.Value));

        Assert.True(_rig.Effect.Journal!.IsSnapshot);
        Assert.Equal(Requests(1, 3), RecordedRequests());
        Assert.Equal((Permits.TokensAtOnce, null), (_rig.Effect.Batch!.Quotas.Length, _rig.Effect.Batch.Journal));
        Assert.Equal(Requests(2, 2), Grants(_rig.Placed(permits: 3)).Select(static grant => grant.Request));
    }

    [Fact]
    public void Batch_ThatGetsOtherTokensThanItProposed_IsRecordedAgainBeforeAnyWaiterIsTold()
    {
        QueueBehindTheRenewal(2, 3);
        var last = _rig.Effect.LastToken.Value + 500;

        Assert.Empty(_rig.Placed(permits: 4, fence: last));

        var recorded = JournalFormat.ReadHolders(_rig.Effect.Journal!.ToText())!.Skip(1);
        var grants = Grants(_rig.PlacedInFull());
        Assert.Equal(recorded.Select(static each => each.Token), grants.Select(static each => each.Token));
        Assert.Equal(last - Permits.TokensAtOnce + 1, grants[0].Token.Value);
    }

    [Fact]
    public void TryAcquires_WhoseWriteFails_LeaveNeitherRecordsNorPermits()
    {
        QueueBehindTheRenewal(2, 3, wait: 0);

        Assert.All(_rig.Failed(), static answer => Assert.Equal(AnswerKind.Unavailable, answer.Kind));
        _rig.Advance(1);

        Assert.Equal((1, true), (_rig.Effect.Permits, _rig.Effect.Journal!.IsSnapshot));
        Assert.Equal([_holder.Request], RecordedRequests());
    }

    /// <summary>The store of an application knows only <see cref="StoreEffect.Permits"/>.</summary>
    [Fact]
    public void Batch_OnAStoreThatIgnoresIt_GrantsOnlyThePermitsThatWereAskedFor()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Acquire(1);
        rig.Placed();
        Array.ForEach([2, 3, 4], request => rig.Take(request, Limit, wait: 60));
        rig.Release(1);

        rig.Placed().To(2, AnswerKind.Granted);

        Assert.Equal((1, 2), (rig.Snapshot().HolderCount, rig.Effect.Permits));
        rig.Placed().To(3, AnswerKind.Granted);
        Assert.Equal(2, rig.Snapshot().HolderCount);
    }

    [Theory]
    [InlineData(LockMode.Semaphore, Limit, true)]
    [InlineData(LockMode.Semaphore, Limit, false)]
    [InlineData(LockMode.Shared, 0, true)]
    [InlineData(LockMode.Shared, 0, false)]
    public void FirstWrite_OfALease_ServesTheWaitersUpToTheNextWriter(LockMode mode, int limit, bool sharesReaders)
    {
        var rig = new Rig(manualStore: true, sharesReaders: sharesReaders, recordsHolders: true, writesFirst: true);
        rig.Acquire(1);
        rig.Placed();
        for (var request = 2; request <= 60; request++)
        {
            _ = request == 52 ? rig.Acquire(request, wait: 60) : rig.Acquire(request, 60, mode: mode, limit: limit);
        }

        rig.Release(1);
        var recorded = JournalFormat.ReadHolders(rig.Effect.Batch!.Journal!.ToText())!;
        var grants = Array.FindAll(rig.PlacedInFull(), static answer => answer.Kind != AnswerKind.Released);

        Assert.Equal(Requests(2, 50), grants.Select(static grant => grant.Request));
        Assert.Equal(recorded.Select(static each => each.Lease), grants.Select(static each => each.Lease));
        Assert.Equal(limit > 0 ? 50 : 1, grants.DistinctBy(static grant => grant.Token).Count());
        Assert.All(grants, static grant => Assert.Equal(1, grant.TokenBlock));
        Assert.Equal(StoreVerb.None, rig.Effect.Verb);
    }

    [Fact]
    public void FirstWrite_OfALease_LeavesAWaiterWithALongerTtlToTheNext()
    {
        var rig = new Rig(manualStore: true, sharesReaders: true, recordsHolders: true, writesFirst: true);
        rig.Acquire(1);
        rig.Placed();
        rig.Take(2, Limit, wait: 60, ttl: 5);
        rig.Take(3, Limit, wait: 60, ttl: 50);
        rig.Release(1);

        Assert.Equal(TimeSpan.FromSeconds(5), rig.PlacedInFull().To(2, AnswerKind.Granted).ValidFor);

        Assert.Equal(TimeSpan.FromSeconds(50), rig.Effect.Ttl);
        Assert.Equal(TimeSpan.FromSeconds(50), rig.PlacedInFull().Only(AnswerKind.Granted).ValidFor);
    }

    [Fact]
    public void Waiter_WhoseWaitIsShorterThanTheWrite_GetsAFreePermitInItsFirstCall()
    {
        Assert.Empty(_rig.Acquire(2, wait: 0.001, hold: 0, mode: LockMode.Semaphore, limit: Limit));

        Assert.Empty(_rig.Advance(0.005));
        _rig.PlacedInFull().Only(AnswerKind.Renewed);

        Assert.True(_rig.PlacedInFull().Only(AnswerKind.Granted).Confirmed);
        Assert.DoesNotContain(_rig.Facts, static fact => fact.Kind == LockEventKind.Queued);
    }

    [Fact]
    public void Waiter_ForWhichTheStoreHasNoPermit_CountsAsQueuedAndTimesOutByItsOwnWait()
    {
        QueueBehindTheRenewal(2, 1, wait: 0.01);

        _rig.Placed(permits: 1);

        Assert.Single(_rig.Facts, static fact => fact.Kind == LockEventKind.Queued);
        _rig.Advance(0.01).Only(AnswerKind.TimedOut);
    }

    [Fact]
    public void Poll_ForWhichTheStoreHasNoPermit_IsAnsweredWithTheStoresReply()
    {
        _rig.Acquire(2, wait: 60, hold: 0, mode: LockMode.Semaphore, limit: Limit);
        _rig.PlacedInFull().Only(AnswerKind.Renewed);

        _rig.Placed(permits: 1).To(2, AnswerKind.Queued);
    }

    private static IEnumerable<RequestId> Requests(int first, int count) =>
        Enumerable.Range(first, count).Select(Some.Request);

    private static Answer[] Grants(Answer[] answers) =>
        Array.FindAll(answers, static answer => answer.Kind == AnswerKind.Granted);

    private IEnumerable<RequestId> RecordedRequests() =>
        JournalFormat.ReadHolders(_rig.Effect.Journal!.ToText())!.Select(static each => each.Request)
            .OrderBy(static request => request.Value);

    /// <summary>Queues waiters while the renewal is being written. Its reply starts the write that asks for them.
    /// </summary>
    private void QueueBehindTheRenewal(int first, int count, double wait = 60)
    {
        for (var request = first; request < first + count; request++)
        {
            Assert.Empty(_rig.Take(request, Limit, wait: wait));
        }

        _rig.PlacedInFull().Only(AnswerKind.Renewed);
    }
}
