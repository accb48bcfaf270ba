using LockActors.Actors;
using LockActors.Actors.Monitoring;
using LockActors.Engine;
using LockActors.Redis;
using LockActors.Sqlite;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using StackExchange.Redis;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>An actor takes over the scope journals and done marks that release 64e20ad1 wrote.</summary>
public sealed class StoredJournalTests(OneSilo silo) : IClassFixture<OneSilo>
{
    private const string Release = "64e20ad1";

    private static readonly TimeSpan Patience = ApplicationCluster.Patience;

    private readonly SimClock _clock = new();

    [RedisFact]
    public async Task Journals_InRedis_AreTakenOver()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var plain = await ConnectionMultiplexer.ConnectAsync($"{redis.EndPoint},{PatientRedis.Words}");
        await StoredKeys.LoadAsync(plain.GetDatabase(), Release, "leases.redis");
        await StoredKeys.AdoptReplicationIdAsync(plain.GetDatabase());
        await using var store = (IAsyncDisposable)RedisLeaseStores.Create(ReplaceableLockSilo.OptionsFor([redis]));

        await AssertTakenOverAsync((ILeaseStore)store);
    }

    [Fact]
    public async Task Journals_InALeaseFile_AreTakenOver()
    {
        await using var folder = new TempFolder();
        File.Copy(StoredData.PathOf(Release, "locks.db"), folder.PathOf("locks.db"));

        // The file was written at the moment at which this clock begins.
        await using var store = new FileLeaseStore(folder.PathOf("locks.db"), new SimClock(), Patience);

        await AssertTakenOverAsync(store);
    }

    [Theory]
    [InlineData("hex")]
    [InlineData("state.json")]
    public async Task Journals_InGrainStorage_AreTakenOver(string format)
    {
        var rows = new RowStorage();
        foreach (var key in new[] { "scope", "unconfirmed", "done" })
        {
            var row = StoredValues.Read<LeaseRow>(silo.Services, Release, $"row-{key}", format);
            await rows.WriteStateAsync(
                "lockactors", GrainId.Create("lockactors.lease", $"lock/{key}"), new GrainState<LeaseRow>(row));
        }

        await AssertTakenOverAsync(
            new GrainStorageLeaseStore(rows, "test", new(), new SimClock(), NullLogger.Instance, static () => false));
    }

    private async Task AssertTakenOverAsync(ILeaseStore store)
    {
        var monitor = new ProcessMonitor(_clock, "silo", NullLogger.Instance);
        using var table = new ActorTable(LockLimits.Default, store, ActorsOnOneStore.Ttl, _clock, monitor)
        {
            RecordsHolders = true,
        };

        await AssertScopeAsync(table.Get("scope"), await LeaseOfAsync(store, "scope"));
        await AssertDoneAsync(table.Get("done"), await LeaseOfAsync(store, "done"));
        await AssertUnconfirmedAsync(table.Get("unconfirmed"), await LeaseOfAsync(store, "unconfirmed"));
    }

    /// <summary>Hold 1 is held, hold 2 is done, and hold 3 was released.</summary>
    private static async Task AssertScopeAsync(LockActor actor, RestoredLease lease)
    {
        Assert.Equal((false, true), (lease.IsMarkedDone(Some.Request(1)), lease.IsMarkedDone(Some.Request(2))));
        Assert.Equal(1, (await actor.ReleaseAsync(lease.Lease, Some.Request(1))).HoldsLeft);
        var repeated = Request(Some.Request(3)) with { ReentrancyScope = lease.ReentrancyScope };
        Assert.Equal(LockOutcome.Ended, (await actor.AcquireAsync(repeated)).Outcome);
        await AssertHeldAsync(actor);

        await actor.ReleaseAsync(lease.Lease, Some.Request(2));

        await UntilGrantedAsync(actor, lease);
    }

    /// <summary>The lease has no scope, and its holder is done.</summary>
    private static async Task AssertDoneAsync(LockActor actor, RestoredLease lease)
    {
        Assert.True(lease.IsMarkedDone(Some.Request(1)));
        await AssertHeldAsync(actor);

        await actor.ReleaseAsync(lease.Lease, Some.Request(1));

        await UntilGrantedAsync(actor, lease);
    }

    /// <summary>Hold 1 is held, and hold 2 was never confirmed.</summary>
    private async Task AssertUnconfirmedAsync(LockActor actor, RestoredLease lease)
    {
        Assert.Equal(1, (await actor.ReleaseAsync(lease.Lease, Some.Request(1))).HoldsLeft);
        await AssertHeldAsync(actor);

        _clock.Advance(2 * LockLimits.Default.ConfirmWindow);

        await UntilGrantedAsync(actor, lease);
    }

    private static async Task<RestoredLease> LeaseOfAsync(ILeaseStore store, LockKey key) =>
        Assert.Single((await store.LoadAsync(key)).Leases);

    private static async Task AssertHeldAsync(LockActor actor) =>
        Assert.Equal(LockOutcome.Busy, (await actor.AcquireAsync(Request(RequestId.New()))).Outcome);

    private static Task UntilGrantedAsync(LockActor actor, RestoredLease ended) => Poll.UntilAsync(
        async () => (await actor.AcquireAsync(Request(RequestId.New()))).Grant?.Token > ended.Token,
        "a grant with a higher fencing token",
        Patience);

    private static LockRequest Request(RequestId id) => new() { Id = id, Ttl = ActorsOnOneStore.Ttl };
}
