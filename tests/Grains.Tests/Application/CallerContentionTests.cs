using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Monitoring;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>The contention report of a cluster has what its callers experienced, wherever they run.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class CallerContentionTests : IAsyncLifetime
{
    private const string Key = "stock/lamp";
    private const string Tenant = "tenant";

    private static readonly AcquireOptions Patient =
        new() { Wait = TimeSpan.FromMinutes(5), Ttl = TimeSpan.FromMinutes(5) };

    private static readonly AcquireOptions Hurried = Patient with { Wait = TimeSpan.FromMilliseconds(100) };

    private ApplicationCluster _cluster = null!;
    private int _reports;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Waits_InsideAClientBehindATenantFilter_AreCounted()
    {
        _cluster = await ApplicationCluster.StartAsync([true], silo => silo.AddIncomingGrainCallFilter(FilterAsync));
        using var service = new OrleansLockService(_cluster.Client);
        await using var client = new LockClient(service);
        RequestContext.Set(Tenant, "north");
        await using var held = await client.AcquireAsync(Key, Patient);

        await Task.WhenAll(Enumerable.Range(0, 58).Select(
            _ => Assert.ThrowsAsync<LockTimeoutException>(() => client.AcquireAsync(Key, Hurried).AsTask())));

        var stock = await UntilAsync(static family => family.Timeouts == 58);
        Assert.InRange(stock.TimeWaited, 0.9 * 58 * Hurried.Wait, TimeSpan.MaxValue);
        Assert.Equal(58, stock.FailedWait.Count);
        Assert.Empty(_cluster.Warnings.All);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Waiters_BehindTheHolderOfTheirProcess_AreShownThroughATenantFilter(bool isOnSilo)
    {
        _cluster = await ApplicationCluster.StartAsync([true], silo => silo.AddIncomingGrainCallFilter(FilterAsync));
        var grain = (isOnSilo ? GrainsOf(_cluster.Silos[0]) : _cluster.Client).GetGrain<ILockGrain>(Key);
        var options = Patient with { DetectDeadlocks = false };
        RequestContext.Set(Tenant, "north");
        var held = await grain.AcquireAsync(options, default);

        var waits = Enumerable.Range(0, 12)
            .Select(async _ => await (await grain.AcquireAsync(options, default)).ReleaseAsync()).ToList();

        await Poll.UntilAsync(
            async () => (await grain.DescribeAsync())!.ToSnapshot()
                is { WaiterCount: 12, Backlogs: [{ Count: 12 } inside] } shown && inside.Process == shown.Holder!.Name,
            "the waiters",
            ApplicationCluster.Patience);
        await held.ReleaseAsync();
        await Task.WhenAll(waits).Soon();
        Assert.Equal(0, (await grain.DescribeAsync())!.WaiterCount);
    }

    [Fact]
    public async Task Locks_WithoutContention_SendNoReport()
    {
        _cluster = await ApplicationCluster.StartAsync([true], silo => silo.AddIncomingGrainCallFilter(FilterAsync));
        var clock = new SimClock();
        using var service = new OrleansLockService(_cluster.Client, time: clock);
        await using var client = new LockClient(service, time: clock);
        RequestContext.Set(Tenant, "north");
        await (await client.AcquireAsync(Key, Patient)).ReleaseAsync();

        clock.Advance(60);

        await (await client.AcquireAsync(Key, Patient)).ReleaseAsync();
        Assert.Equal(0, Volatile.Read(ref _reports));
    }

    /// <summary>The filter fails acquires as a silo that has crashed does, until the test ends the outage.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Requests_ToASiloThatDoesNotAnswer_AreCountedForIt(bool isOnSilo)
    {
        var isDown = true;
        _cluster = await ApplicationCluster.StartAsync([true], silo => silo.AddIncomingGrainCallFilter(
            call => Volatile.Read(ref isDown) && call.Grain is ILockGrain
                ? throw new SiloUnavailableException()
                : call.Invoke()));
        var grains = isOnSilo ? GrainsOf(_cluster.Silos[0]) : _cluster.Client;

        await Task.WhenAll(Enumerable.Range(0, 50).Select(number => Assert.ThrowsAsync<LockUnavailableException>(
            () => grains.GetGrain<ILockGrain>($"stock/{number}").AcquireAsync(Hurried, default).AsTask())));
        Volatile.Write(ref isDown, false);

        var stock = await UntilAsync(static family => family.Failures == new RequestFailures { SiloUnavailable = 50 });
        Assert.Equal(("silo", 50), (stock.Problems[0].Kind, stock.Problems[0].Failed));
    }

    /// <summary>A server makes such requests for an HTTP client, which repeats them until its timeout.</summary>
    [Fact]
    public async Task Request_ThatItsCallerRepeats_IsCountedOnce()
    {
        var isDown = true;
        _cluster = await ApplicationCluster.StartAsync([true], silo => silo.AddIncomingGrainCallFilter(
            call => Volatile.Read(ref isDown) && call.Grain is ILockGrain
                ? throw new SiloUnavailableException()
                : call.Invoke()));
        using var service = new OrleansLockService(_cluster.Client);

        foreach (var number in new[] { 1, 1, 1, 2 })
        {
            await service.AcquireAsync(Key, Some.LockRequest(number, wait: 0.1) with { OutlivesCall = true });
        }

        Volatile.Write(ref isDown, false);
        await UntilAsync(static family => family.Failures == new RequestFailures { SiloUnavailable = 2 });
    }

    [Fact]
    public async Task History_OfSilosThatShutDownOneAfterAnother_Remains()
    {
        _cluster = await ApplicationCluster.StartAsync([true, true]);
        var old = _cluster.Silos.ToList();
        foreach (var (number, silo) in old.Index())
        {
            var grain = GrainsOf(silo).GetGrain<ILockGrain>($"stock/{number}");
            await using var held = await grain.AcquireAsync(Patient, default);
            await Task.WhenAll(Enumerable.Range(0, 20).Select(
                _ => Assert.ThrowsAsync<LockTimeoutException>(() => grain.AcquireAsync(Hurried, default).AsTask())));
        }

        var before = await UntilAsync(static family => family.Timeouts == 40);
        foreach (var silo in old)
        {
            await _cluster.AddSiloAsync(hostsLocks: true);
            await _cluster.StopAsync(silo);
        }

        var after = await UntilAsync(static family => family.Timeouts == 40);
        Assert.Equal((before.Grants, before.FailedWait.Count), (after.Grants, after.FailedWait.Count));
        Assert.Null((await ReadAsync()).Lost);
    }

    /// <summary>A busy silo may have time for only one round trip before it stops.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task History_OfManySmallIntervals_IsHandedOverInOneMessage(bool toRelease09)
    {
        _cluster = await ApplicationCluster.StartAsync([true, true], silo => silo
            .ConfigureServices(services => services.PostConfigure<GrainTypeOptions>(types =>
                types.Interfaces.RemoveWhere(type => toRelease09 && type == typeof(ISiloRouterGrain))))
            .AddIncomingGrainCallFilter(call =>
            {
                var isHandOver = toRelease09
                    ? RequestContext.Get("lockactors.history") is not null
                    : call.MethodName == nameof(ISiloStandbyGrain.TakeHistoryAsync);
                Interlocked.Add(ref _reports, isHandOver ? 1 : 0);
                return call.Invoke();
            }));
        var table = _cluster.Silos[0].ServiceProvider.GetRequiredService<LockGrainServices>().Table;
        var minute = new KeyFamilyTable();
        minute.Of("stock/*").AddFailedWait(TimeSpan.FromSeconds(1), isTimeout: true);
        var now = ContentionWindow.Floor(TimeProvider.System.GetUtcNow(), ContentionWindow.FineStep);
        table.Monitor.Contention.Add(
            Enumerable.Range(1, 40).Select(age => HistoryInterval.Of(now.AddMinutes(-age), minute)));

        await _cluster.StopAsync(_cluster.Silos[0]);

        await UntilAsync(static family => family.Timeouts == 40);
        Assert.Equal(1, _reports);
    }

    [Fact]
    public async Task Incident_ThatIsOngoingWhenItsSiloShutsDown_Remains()
    {
        _cluster = await ApplicationCluster.StartAsync([true]);
        var leaves = _cluster.Silos[0];
        var grain = _cluster.Client.GetGrain<ILockGrain>(Key);
        await using var held = await grain.AcquireAsync(Patient with { Holder = "restock/lamp" }, default);
        await Assert.ThrowsAsync<LockTimeoutException>(() => grain.AcquireAsync(Hurried, default).AsTask());
        await UntilAsync(static family => family.Incidents.Count == 1);
        await _cluster.AddSiloAsync(hostsLocks: true);

        await _cluster.StopAsync(leaves);

        var incident = (await UntilAsync(static family => family.Incidents.Count > 0)).Incidents[0];
        Assert.Equal(("restock/lamp", 1), (incident.Holder, incident.Failed));
    }

    private static IGrainFactory GrainsOf(InProcessSiloHandle silo) =>
        silo.ServiceProvider.GetRequiredService<IGrainFactory>();

    private Task FilterAsync(IIncomingGrainCallContext call)
    {
        if (call is { Grain: ILockGrain, MethodName: nameof(ILockGrain.CancelAsync) }
            && Guid.Empty.Equals(call.Request.GetArgument(0)))
        {
            Interlocked.Increment(ref _reports);
        }

        return call.Grain is ILockGrain && RequestContext.Get(Tenant) is null
            ? throw new UnauthorizedAccessException()
            : call.Invoke();
    }

    /// <summary>The monitor's clock stands still, so that a slow silo is not reported as missing.</summary>
    private async Task<LockContention> ReadAsync()
    {
        var clock = new SimClock();
        clock.StepWall(TimeProvider.System.GetUtcNow() - clock.GetUtcNow());
        var grains = GrainsOf(_cluster.Silos.Last(static silo => silo.IsActive));
        return await new OrleansLockMonitor(grains, clock).ContentionAsync();
    }

    private async Task<FamilyContention> UntilAsync(Func<FamilyContention, bool> isComplete)
    {
        FamilyContention? family = null;
        await Poll.UntilAsync(
            async () => (family = (await ReadAsync()).Families.SingleOrDefault()) is not null && isComplete(family),
            () => $"the totals, instead of {family}",
            ApplicationCluster.Patience);
        return family!;
    }
}
