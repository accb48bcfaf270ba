using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>What the silos of an application, which do not propagate activities, report about waits.</summary>
[Collection(nameof(ClusterContentionTests))]
[CollectionDefinition(nameof(ClusterContentionTests), DisableParallelization = true)]
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ClusterContentionTests : IAsyncLifetime
{
    private const string Key = "stock/lamp";

    private static readonly AcquireOptions Patient =
        new() { Wait = TimeSpan.FromMinutes(5), Ttl = TimeSpan.FromMinutes(5) };

    private ApplicationCluster _cluster = null!;

    private ILockGrain Lock => _cluster.Client.GetGrain<ILockGrain>(Key);

    /// <summary>Its clock stands still, so that a slow silo is not reported as missing.</summary>
    private OrleansLockMonitor Monitor
    {
        get
        {
            var clock = new SimClock();
            clock.StepWall(TimeProvider.System.GetUtcNow() - clock.GetUtcNow());
            return new(_cluster.Client, clock);
        }
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Totals_WithMoreGrainsThanSlotsOnEachSilo_AreThoseOfTheCallers()
    {
        _cluster = await ApplicationCluster.StartAsync([true, true]);
        var import = await await AskAsync(0, Patient with { Holder = "restock/lamp" });
        var orders = await Task.WhenAll(Enumerable.Range(1, 80).Select(order => AskAsync(order, Patient)));
        await UntilWaitingAsync(80);
        var hurried = Patient with { Wait = TimeSpan.FromMilliseconds(100) };
        await Task.WhenAll(Enumerable.Range(81, 20).Select(
            order => Assert.ThrowsAsync<LockTimeoutException>(() => AskAsync(order, hurried).Unwrap())));
        var blocked = Assert.Single((await Monitor.ContentionAsync()).Families);
        await import.ReleaseAsync();
        await Task.WhenAll(orders.Select(static async order => await (await order).ReleaseAsync())).Soon();

        var stock = Assert.Single((await Monitor.ContentionAsync()).Families);

        Assert.Equal(("stock/*", 81, 20, 0), (stock.Name, stock.Grants, stock.Timeouts, stock.Losses));
        Assert.Equal(("restock", 1), (blocked.Holders[0].Name, blocked.Holders[0].WaitShare));
        var incident = Assert.Single(blocked.Incidents);
        Assert.Equal((true, _cluster.Silos[0].SiloAddress.ToString()), (incident.IsOngoing, incident.HolderSilo));
        Assert.InRange(incident.Waiters, 80, 120);
    }

    [Fact]
    public async Task Waits_ThatTheirClientEndsBeforeTheSilo_AreTimeouts()
    {
        _cluster = await ApplicationCluster.StartAsync([true]);
        await using var held = await Lock.AcquireAsync(Patient, default);
        var clock = new SimClock();
        using var client = new OrleansLockService(_cluster.Client, time: clock);
        var wait = client.AcquireAsync(Key, Some.LockRequest(1, wait: 300)).AsTask();
        await UntilWaitingAsync(1);

        // Only the timer of the next poll is due so soon. No call is in flight while it is set.
        await Poll.UntilAsync(
            () => clock.IsTimerDueWithin(TimeSpan.FromSeconds(2)), "a poll", ApplicationCluster.Patience);
        clock.Pause(TimeSpan.FromSeconds(300));
        clock.FireDue();

        Assert.Equal(LockOutcome.TimedOut, (await wait.Soon()).Outcome);
        Assert.Equal(new FailureCounts(1, 0, 0, 0), (await Monitor.OverviewAsync()).Failures);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    public async Task Silo_ThatLeaves_PassesOnTheHoldersTraceAndIsNoted(LockMode mode)
    {
        _cluster = await ApplicationCluster.StartAsync([true]);
        var stays = _cluster.Silos[0];
        var leaves = await _cluster.AddSiloAsync(hostsLocks: true);
        var first = await await AskAsync(1, Patient);
        Task<ILockHandle> wait;
        using (ShopIncidents.StartTrace())
        {
            wait = stays.ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>(Key)
                .AcquireAsync(Patient with { Mode = mode }, default).AsTask();
        }

        await UntilWaitingAsync(1);
        await first.ReleaseAsync();
        await using var held = await wait.Soon();
        var before = (await Lock.DescribeAsync())!;
        var completeBefore = TimeProvider.System.GetUtcNow();

        await _cluster.StopAsync(leaves);

        var after = (await Lock.DescribeAsync())!;
        Assert.Equal(($"{leaves.SiloAddress}", ShopIncidents.Trace), (before.Member, before.Holder!.TraceId));
        Assert.Equal(($"{stays.SiloAddress}", ShopIncidents.Trace), (after.Member, after.Holder!.TraceId));
        Assert.True((await Monitor.ContentionAsync()).CompleteSince >= completeBefore);
    }

    [Fact]
    public async Task Silo_ThatAnswersLikeAnEarlierRelease_IsListedAsMissing()
    {
        string? earlier = null;
        _cluster = await ApplicationCluster.StartAsync([true, true], silo => silo.AddIncomingGrainCallFilter(call =>
        {
            if (call.TargetId.Key.ToString() == earlier)
            {
                RequestContext.Clear();
            }

            return call.Invoke();
        }));
        earlier = _cluster.Silos[1].SiloAddress.ToParsableString();

        Assert.Equal([$"{_cluster.Silos[1].SiloAddress}"], (await Monitor.ContentionAsync()).Unreachable);
    }

    [Fact]
    public async Task SuggestedTtl_ForShortHolds_OutlastsTheDetectionOfACrash()
    {
        _cluster = await ApplicationCluster.StartAsync([true], static silo => silo.Services
            .PostConfigure<GrainDirectoryOptions>(static directory => directory.RangeLeaseDuration = TimeSpan.Zero)
            .PostConfigure<ClusterMembershipOptions>(
                static probes => (probes.ProbeTimeout, probes.NumMissedProbesLimit) = (TimeSpan.FromSeconds(50), 3)));

        await (await Lock.AcquireAsync(Patient, default)).ReleaseAsync();

        Assert.Equal(TimeSpan.FromSeconds(300), (await Monitor.ActivityAsync(Key)).SuggestedTtl);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, 100)]
    [InlineData(false, 100)]
    public async Task Metrics_OnlyIfAskedOrListed_HaveFamilies(bool isAsked, int listed)
    {
        var families = new ConcurrentQueue<object?>();
        using var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, owner) => owner.EnableMeasurementEvents(instrument),
        };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) =>
            families.Enqueue(tags.ToArray().FirstOrDefault(static tag => tag.Key == "lock.family").Value));
        _cluster = await ApplicationCluster.StartAsync([true], silo => silo.Configure<LockGrainOptions>(options =>
        {
            options.TagMetricsWithKeyFamily |= isAsked;
            options.KeyFamilies = [.. Shops(listed)];
        }));
        listener.Start();

        for (var shop = 0; shop < 102; shop++)
        {
            await using var held = await _cluster.Client.GetGrain<ILockGrain>($"shop{shop}/7").AcquireAsync(Patient);
        }

        var expected = !isAsked ? Shops(listed) : listed > 0 ? Shops(102) : Shops(32).Append("shop*/*");
        Assert.Equal(expected, families.OfType<string>().Distinct());
        Assert.Equal(listed == 0, (await Monitor.ContentionAsync()).Families.Any(static it => it.Name == "shop*/*"));

        static IEnumerable<string> Shops(int count) => Enumerable.Range(0, count).Select(static n => $"shop{n}/*");
    }

    [Fact]
    public async Task Wait_BeyondTheSilosThreshold_IsLoggedWithItsBlocker()
    {
        var lines = new LogLines(LogLevel.Information);
        var clock = new SimClock();
        _cluster = await ApplicationCluster.StartAsync([true], silo => silo
            .Configure<LockGrainOptions>(static options => options.LongWaitThreshold = TimeSpan.FromSeconds(1))
            .ConfigureLogging(logging => logging.AddProvider(lines))
            .Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, clock));
        var import = await Lock.AcquireAsync(Patient with { Holder = "restock/lamp" }, default);
        var order = Lock.AcquireAsync(Patient with { Holder = "order/1" }, default).AsTask();
        await UntilWaitingAsync(1);

        clock.Advance(1);
        await import.ReleaseAsync();

        await (await order.Soon()).ReleaseAsync();
        await Poll.UntilAsync(
            () => lines.All.Any(static line => line.Contains("lamp. Holder: restock/lamp", StringComparison.Ordinal)),
            "the log entry",
            ApplicationCluster.Patience);
    }

    /// <summary>Lets a grain begin to acquire. Its number chooses between the two silos.</summary>
    private Task<Task<ILockHandle>> AskAsync(int number, AcquireOptions options) =>
        ApplicationCluster.PlacedOnAsync<Task<ILockHandle>>(
            _cluster.Silos[number % 2],
            () => new(HolderGrain.RunAsync(
                _cluster.Client.GetGrain<IHolderGrain>($"{number}"),
                services => ValueTask.FromResult(services.GetRequiredService<IGrainFactory>()
                    .GetGrain<ILockGrain>(Key).AcquireAsync(options, default).AsTask()))));

    private Task UntilWaitingAsync(int count) => Poll.UntilAsync(
        async () => (await Lock.DescribeAsync())!.WaiterCount == count, "the waiters", ApplicationCluster.Patience);
}
