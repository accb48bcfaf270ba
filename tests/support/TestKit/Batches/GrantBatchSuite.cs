using LockActors.Actors;
using LockActors.Engine;
using Xunit;

namespace LockActors.TestKit.Batches;

/// <summary>Random histories of two lock services that share a semaphore through a real store. Store calls fail before
/// and after they are applied, and a service that records its holders crashes at any step.</summary>
public abstract class GrantBatchSuite
{
    private const int Steps = 250;

    [SkippableTheory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Batches_OfTwoServices_GrantOnlyWhatTheStoreHasReservedAndRecorded(
        bool firstRecords, bool secondRecords)
    {
        ILeaseStore[] stores = [await OpenAsync(), await OpenAsync()];
        var batches = new BatchCounts();
        for (var seed = 1; seed <= TestLength.Of(12, 300); seed++)
        {
            var history = new SemaphoreHistory($"semaphore/{firstRecords}/{secondRecords}/{seed}", seed, batches);
            DrivenService[] services =
                [new(history, stores[0], 1, firstRecords), new(history, stores[1], 2, secondRecords)];
            for (var step = 0; step < Steps; step++)
            {
                await services[history.Random.Next(services.Length)].TakeStepAsync();
            }
        }

        Assert.True(batches.ServedInFull > 0 && batches.ServedInPart > 0, $"The histories lack a case: {batches}");
    }

    /// <summary>A service keeps its permits for as long as it has waiters.</summary>
    [SkippableFact]
    public async Task Batches_OfFourServicesThatBeginTogether_GetEqualShares()
    {
        var store = await OpenAsync();
        var leases = Enumerable.Range(1, 4).Select(static service => new StoreEffect
        {
            Verb = StoreVerb.Place,
            Lease = LeaseId.New().NewGroup((uint)service, hasPermits: true),
            Request = RequestId.New(),
            Token = new(1),
            TokenBlock = 1,
            Ttl = TimeSpan.FromMinutes(5),
            Limit = 12,
            Permits = 1,
        }).ToArray();
        foreach (var lease in leases)
        {
            Assert.Equal(StoreOutcome.Done, (await store.PlaceAsync("shares", lease)).Outcome);
        }

        var batch = new GrantBatch { Quotas = [.. Enumerable.Range(2, 11)] };
        foreach (var lease in leases)
        {
            var extension = lease with { Verb = StoreVerb.Extend, Permits = 2, PermitsInUse = 1, Batch = batch };
            Assert.Equal(3, (await store.ExtendAsync("shares", extension)).Permits);
        }
    }

    /// <summary>If the service crashes now, its successor answers the repeated request from the journal.</summary>
    [SkippableTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Journal_OfALeaseWhoseProposedTokenIsTaken_HasTheTokenThatTheStoreGave(int waiters)
    {
        const long Proposed = 1L << 52;
        var (store, key, ttl) = (await OpenAsync(), $"tokens/{waiters}", TimeSpan.FromMinutes(5));

        foreach (var service in new uint[] { 1, 2 })
        {
            var lease = LeaseId.New().NewGroup(service, hasPermits: true);
            var holder = new HolderRecord { Lease = lease, Request = RequestId.New(), Token = new(Proposed) };
            var commit = new JournalCommit(TimeSpan.Zero, ttl, 12, TimeSpan.Zero, lease, 1);
            await store.PlaceAsync(key, new()
            {
                Verb = StoreVerb.Place,
                Lease = lease,
                Request = holder.Request,
                Token = holder.Token,
                TokenBlock = waiters,
                Ttl = ttl,
                Limit = commit.Limit,
                Permits = 1,
                Batch = waiters > 1 ? new() { Quotas = [.. Enumerable.Range(1, waiters)] } : null,
                Journal = new(null, JournalFormat.Write([holder], [], commit), commit),
            });
        }

        var holders = (await store.LoadAsync(key)).Leases
            .SelectMany(static lease => JournalFormat.ReadHolders(lease.Journal!.Text)!);
        Assert.Equal([Proposed, Proposed + waiters], holders.Select(static holder => holder.Token.Value).Order());
    }

    /// <summary>Opens the one store for a further process.</summary>
    protected abstract Task<ILeaseStore> OpenAsync();
}
