using LockActors.Actors;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Grains.Tests.StoredHolders;
using LockActors.Redis;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Core.Internal;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>Redis loses its data while a lease of three real silos has no restorer, or changes hands. The leases last
/// for minutes, so a grace period that is prolonged by mistake outlasts the test.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class DataLossClusterTests : IAsyncLifetime
{
    private const string Key = "k";
    private const int Prolonged = 1037;

    private PausingCluster Cluster { get; } = new();

    private OrleansLockService Service => Cluster.Service;

    private RedisServer Redis => Cluster.Masters[0];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();

    [RedisFact]
    public async Task Loss_WhileASiloIsSilent_StopsAllGrantsUntilThatHasRestored()
    {
        await StartAsync();
        var options = ReplaceableLockSilo.OptionsFor(Cluster.Masters) with { YoungMasters = YoungMasters.Exclude };
        var store = RedisLeaseStores.Create(options);
        await using var ownedStore = (IAsyncDisposable)store;
        using var beside = new LocalLockService(new LocalLockOptions { Store = store });
        Cluster.Pause();

        await Redis.AskAsync("FLUSHALL");

        await Poll.UntilAsync(async () => await Redis.AskAsync("EXISTS {lock:}:restoring") == "1", "news", Patience);
        await UntilProlongedAsync();
        var finding = Assert.Single(ServicesOf(1).WithClusterFindings(null)!, static one => one.EventId == Prolonged);
        Assert.Contains("has not restored its leases", finding.Message, StringComparison.Ordinal);
        Assert.Equal(LockOutcome.Unavailable, (await TryAsync(beside, "beside")).Outcome);
        var refused = await Cluster.TableOf(1).Get("free").AcquireAsync(Request() with { Wait = TimeSpan.Zero });
        Assert.Contains("(GracePeriod)", refused.Cause, StringComparison.Ordinal);

        await Cluster.ResumeAsync();

        await UntilGrantedAsync();
        Assert.Null(ServicesOf(1).WithClusterFindings(null));
    }

    [RedisFact]
    public async Task Loss_AfterASiloHasCrashed_StopsAllGrantsForItsLongestLease()
    {
        await StartAsync();
        await Cluster.Silos[0].StopSiloAsync(stopGracefully: false);

        await Redis.AskAsync("FLUSHALL");

        await UntilProlongedAsync();
        var refused = await Cluster.TableOf(1).Get(Key).AcquireAsync(Request() with { Wait = TimeSpan.Zero });
        Assert.Matches(@"grants no lock for another (4\d\ds|[78]m)", refused.Cause);
    }

    [RedisTheory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Loss_OfRedisAlone_CostsOnlyTheGracePeriod(bool hasFilter, bool isOfRelease010)
    {
        var lease = await StartAsync(hasFilter, isOfRelease010);

        await Redis.AskAsync("FLUSHALL");

        await UntilGrantedAsync();
        await AssertHeldAsync(lease);
    }

    [RedisTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Loss_AfterAGracefulShutdown_CostsOnlyTheGracePeriod(bool hasFilter)
    {
        // This clock keeps the shutdown from giving up its waits on a busy machine.
        var clock = new SimClock();
        var lease = await StartAsync(hasFilter, clockOfFirst: clock);
        var (table, handOvers) = (Cluster.TableOf(0), ServicesOf(0).Restores!.HandOvers);

        var stopping = Cluster.Silos[0].StopSiloAsync(stopGracefully: true);
        await Poll.UntilAsync(
            async () =>
            {
                await handOvers.CheckAsync(isUrgent: true);
                return table.Find(Key) is null && table.FormerOwners.IsEmpty;
            },
            "the claim",
            Patience);
        clock.Advance(0.1);
        await stopping;
        await Redis.AskAsync("FLUSHALL");

        await UntilGrantedAsync();
        await AssertHeldAsync(lease);
    }

    [RedisTheory]
    [InlineData(LockMode.Exclusive, true)]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Exclusive, false)]
    public async Task Loss_AfterAStandbyHasReturnedItsKeyBehindAFilter_CostsNoLock(LockMode mode, bool hasGrain)
    {
        var first = await StartAsync(hasFilter: true);
        RequestContext.Set(TenantFilter.Entry, "shop");
        await Service.ReleaseAsync(Key, first);
        var key = hasGrain ? Key : "new";
        Cluster.Pause();
        await Cluster.UntilSwitchedAsync();
        var grant = (await Service.AcquireAsync(key, Request(mode))).Grant!;
        await Service.ConfirmAsync(key, grant.LeaseId);
        await Cluster.ResumeAsync();

        await Redis.AskAsync("FLUSHALL");

        await Poll.UntilAsync(async () => await Redis.AskAsync($"EXISTS lock:{key}") == "1", "the lease", Patience);
        await UntilGrantedAsync();
        await AssertHeldAsync(grant.LeaseId, key);
    }

    [RedisTheory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public async Task Loss_AfterAnOutdatedGrainHasMigratedOntoALaterLease_CostsNoLock(LockMode mode)
    {
        // The grain can then migrate only to the second silo.
        Cluster.Web = 2;
        await Cluster.StartAsync();
        var first = await Cluster.TakeOnAsync(0, Key);
        var standby = Cluster.TableOf(1).Get(Key);
        await standby.ReleaseAsync(first);
        var later = (await standby.AcquireAsync(Request(mode))).Grant!;

        await Cluster.Client.GetGrain<ILockGrain>(Key).Cast<IGrainManagementExtension>().DeactivateOnIdle();
        await Poll.UntilAsync(
            () => standby.IsOver && Cluster.TableOf(1).Find(Key) is { AwaitsMigratedLease: false } next
                && next.IsInUse() && Cluster.TableOf(0).FormerOwners.IsEmpty,
            "the migration",
            Patience);
        await Redis.AskAsync("FLUSHALL");

        await Poll.UntilAsync(async () => await Redis.AskAsync($"EXISTS lock:{Key}") == "1", "the lease", Patience);
        await UntilGrantedAsync();
        await AssertHeldAsync(later.LeaseId);
    }

    [RedisFact]
    public async Task Renewal_ThatIsTheFirstToMeetALossBesideASilentSilo_IsNotReportedAsLost()
    {
        var lease = await StartAsync();
        Cluster.Pause();

        // A paused process restores nothing.
        Cluster.TableOf(0).Dispose();
        await Redis.AskAsync("FLUSHALL");

        var reply = await Cluster.TableOf(1).Get(Key).RenewAsync(lease, Ttl);
        Assert.Equal(RenewOutcome.Unavailable, reply.Outcome);
    }

    private static Task<AcquireReply> TryAsync(ILockService service, LockKey key) =>
        service.AcquireAsync(key, Request() with { Wait = TimeSpan.Zero }).AsTask();

    /// <returns>A lease of the first silo, of which the other silos have been told.</returns>
    private async Task<LeaseId> StartAsync(
        bool hasFilter = false, bool isOfRelease010 = false, TimeProvider? clockOfFirst = null)
    {
        await Cluster.StartAsync(configure: silo =>
        {
            if (clockOfFirst is not null && Cluster.Silos.Count == 0)
            {
                silo.Services.AddSingleton(services => new RestoreCoordinatorHost(services) { Time = clockOfFirst });
            }

            if (hasFilter)
            {
                silo.Services.AddSingleton<IIncomingGrainCallFilter>(new TenantFilter());
            }

            silo.Services.PostConfigure<GrainTypeOptions>(types =>
                types.Interfaces.RemoveWhere(type => isOfRelease010 && type == typeof(ISiloRestoreGrain)));
        });
        RequestContext.Set(TenantFilter.Entry, "shop");
        var lease = await Cluster.TakeOnAsync(0, Key);
        var server = (await Redis.AskAsync("GET {lock:}:server")).Split(' ')[0];
        foreach (var silo in Enumerable.Range(0, 3))
        {
            var restores = ServicesOf(silo).Restores!;
            await Poll.UntilAsync(
                async () => await restores.ReportIfRestoredAsync(server) is not null, "the first probe", Patience);
            if (silo > 0 && !isOfRelease010)
            {
                // The first silo's own report may still be on its way.
                restores.TakeReport((await ServicesOf(0).Restores!.ReportIfRestoredAsync(server))!);
            }
        }

        return lease;
    }

    private LockGrainServices ServicesOf(int silo) =>
        Cluster.Silos[silo].ServiceProvider.GetRequiredService<LockGrainServices>();

    private Task UntilProlongedAsync() => Poll.UntilAsync(
        () => Cluster.Log.All.Any(static line => line.Contains("only their holders know", StringComparison.Ordinal))
            && ServicesOf(1).Restores!.Findings.Any(),
        "the warning",
        Patience);

    private Task UntilGrantedAsync() => Poll.UntilAsync(
        async () => (await ServicesOf(1).Table.Get("free").AcquireAsync(Request() with { Wait = default })).Grant
            is not null,
        "a grant",
        Patience);

    private async Task AssertHeldAsync(LeaseId lease, string key = Key)
    {
        RequestContext.Set(TenantFilter.Entry, "shop");
        using var service = new OrleansLockService(Cluster.GrainsOf(1));
        var outcome = RenewOutcome.Unavailable;
        await Poll.UntilAsync(
            async () => (outcome = (await service.RenewAsync(key, lease, Ttl)).Outcome) != RenewOutcome.Unavailable,
            "the renewal",
            Patience);
        Assert.Equal(RenewOutcome.Renewed, outcome);
    }
}
