using LockActors.Client.Http;
using LockActors.Client.Orleans;
using LockActors.Monitoring;
using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Cluster;

/// <summary>After each kind of fault, the contention report of two real servers is compared with what grains, callers
/// in an Orleans client and callers over HTTP have counted. The grains and the HTTP client use the first silo, and the
/// second one has the faults.</summary>
[Trait(TestLength.Name, TestLength.Long)]
public sealed class ContentionComparisonTests(ContentionCluster shared, ITestOutputHelper output)
    : IClassFixture<ContentionCluster>, IAsyncLifetime, IDisposable
{
    private const int Keys = 20;

    private static readonly TimeSpan Brief = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(8);

    private readonly List<HttpLockService> _services = [];
    private readonly List<CallerTally> _callers = [];
    private readonly LocalCluster _cluster = shared.Cluster;
    private readonly ClusterClient _witness = shared.Witness;
    private readonly char _letter = shared.NextLetter();

    private SupervisedSilo Victim => _cluster.Silos[1];

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is not null)
        {
            return;
        }

        await _cluster.RestoreAsync();
        await _cluster.UntilWholeAsync(_witness);
        _services.AddRange(_cluster.Silos.Select(static silo => new HttpLockService(silo.Http1)));
        _callers.Add(await CallerTally.InGrainsAsync($"{_letter}/grains", _witness.Cluster));
        _callers.Add(CallerTally.InClient($"{_letter}/orleans", (await _cluster.ConnectAsync()).Locks));
        _callers.Add(CallerTally.InClient($"{_letter}/http", new(_services[0])));

        // The callers' own times would include the compilation of cold code, or the grace period of Redis. After a
        // silo's crash and a data loss, that lasts until the leases of HoldOnVictimAsync have expired.
        await Poll.UntilAsync(
            async () => (await _services[0].AcquireAsync(
                $"warm/{_letter}", new() { Id = RequestId.New(), Ttl = Brief, Wait = Brief })).IsGranted,
            () => $"the end of the grace period; {_cluster.Tails}",
            2 * SupervisedSilo.Patience);
        await Task.WhenAll(_callers.SelectMany(static callers => Enumerable.Range(0, 12).Select(
            n => callers.CallUncountedAsync(new($"warm/{n % 4}", TimeSpan.FromMinutes(1))))));
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _services.ForEach(static service => service.Dispose());

    [RedisFact]
    public async Task Report_OfAHealthyBusyCluster_HasTheGrantsAndRefusalsAndNoProblem()
    {
        for (var round = 0; round < 20; round++)
        {
            await EachAsync(9, static n => new($"{n % 2}", TimeSpan.FromMinutes(n % 3), HoldMs: 5, Limit: n % 2 * 3));
        }

        await CompareAsync(static (callers, family) => (family.Problems is [] || callers.Unavailable > 0)
            && IsNear(family.Grants, callers.Grants) && IsNear(family.Failures?.Refused, callers.Refused));
    }

    [RedisFact]
    public async Task Report_OfSaturatedLocks_HasTheTimeoutsOfTheCallers()
    {
        await EachAsync(300, static n => new($"{n % 2}", 2 * Brief, HoldMs: 150, Limit: n % 2 * 3));

        await CompareAsync(static (callers, family) => IsNear(family.Timeouts, callers.Timeouts)
            && family.Problems.Any(static problem => problem.Kind == "saturated"));
    }

    [RedisFact]
    public async Task Report_OfWaitsInsideClients_HasTheirTime()
    {
        await HoldOnVictimAsync();

        await EachAsync(58, static _ => new("0", Long));

        await CompareAsync(static (callers, family) =>
            callers.IsCountedIn(family) && family.TimeWaited / callers.Waited is > 0.9 and < 1.1);
    }

    [RedisFact]
    public async Task Report_AfterRedisHasPaused_NamesTheStore()
    {
        await _cluster.Leases!.FreezeAsync();

        await EachAsync(36, static n => new($"{n}", n % 2 * Long));
        await _cluster.Leases.ThawAsync();

        await CompareAsync("store");
    }

    [RedisFact]
    public async Task Report_AfterRedisHasRestarted_NamesTheStore()
    {
        await _cluster.Leases!.KillAsync();

        await EachAsync(36, static n => new($"{n}", n % 2 * Long));
        await _cluster.Leases.RestartAsync(keepData: false);
        await EachAsync(36, static n => new($"{n}", n % 2 * Brief));

        await CompareAsync("store");
    }

    [RedisFact]
    public async Task Report_AfterASiloHasCrashed_NamesIt()
    {
        _callers.Add(CallerTally.InClient("stranded", new(_services[1])));
        await HoldOnVictimAsync();
        await Victim.KillAsync();

        await EachAsync(Keys, static n => new($"{n}", Brief));
        await Victim.StartAsync();

        // Standbys serve all callers but the stranded ones, and find the locks held.
        Assert.Equal(Keys, _callers[^1].Unavailable);
        var report = await CompareAsync(static (callers, family) => callers.IsCountedIn(family)
            && family.Problems.Any(static problem => problem.Kind == "silo") == callers.Unavailable > 0);
        Assert.Contains($":{Victim.SiloPort}:", Assert.Single(report.Lost!), StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Report_AfterASiloHasPaused_HasEachFailureOnce()
    {
        await HoldOnVictimAsync();
        await Victim.FreezeAsync();

        // The pause outlasts the calls that carry the summaries of the first round.
        for (var round = 0; round < 3; round++)
        {
            await EachAsync(Keys, static n => new($"{n}", Brief));
        }

        await Victim.ThawAsync();

        await CompareAsync(static (callers, family) => callers.HasTimeoutsIn(family)
            && CallerTally.UnavailableOf(family) == callers.Unavailable && family.Failures?.Refused is null or 0);
    }

    [RedisFact]
    public async Task Report_AfterASiloHasShutDown_HasTheTimeoutsBeforeAndDuringIt()
    {
        await HoldOnVictimAsync();
        await EachAsync(Keys, static n => new($"{n}", Brief));

        await Task.WhenAll(
            EachAsync(4 * Keys, static n => new($"{n % Keys}", TimeSpan.FromSeconds(1 + (n * 0.1)))),
            Victim.DrainAsync());

        await CompareAsync(static (callers, family) => callers.HasTimeoutsIn(family));
    }

    /// <summary>A busy machine makes clients repeat some requests, and those may count twice.</summary>
    private static bool IsNear(long? reported, long counted) => reported >= counted && reported <= 1.1 * counted;

    private Task EachAsync(int count, Func<int, CallerSilo.LockCall> call) =>
        Task.WhenAll(Enumerable.Range(0, count).SelectMany(n => _callers.Select(each => each.CallAsync(call(n)))));

    /// <summary>Holds the first keys of each family. A server activates a lock's grain on its own silo.</summary>
    private async Task HoldOnVictimAsync()
    {
        foreach (var key in _callers.SelectMany(each => Enumerable.Range(0, Keys).Select(n => each.KeyOf($"{n}"))))
        {
            var request = new LockRequest { Id = RequestId.New(), Ttl = SupervisedSilo.Patience, Wait = 4 * Long };
            Assert.True((await _services[1].AcquireAsync(key, request)).IsGranted);
        }
    }

    /// <param name="kind">The kind of a problem that each family must have.</param>
    private Task<LockContention> CompareAsync(string kind) => CompareAsync(
        (callers, family) => callers.IsCountedIn(family) && family.Problems.Any(problem => problem.Kind == kind));

    /// <summary>Waits until the report has agreed with all callers for longer than a client keeps a summary. A count
    /// that is too high may otherwise pass while it is rising.</summary>
    private async Task<LockContention> CompareAsync(Func<CallerTally, FamilyContention, bool> agrees)
    {
        var monitor = new OrleansLockMonitor(_witness.Cluster);
        var report = new LockContention();
        var differedAt = LivedTime.Now;
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        await Poll.UntilAsync(HasSettledAsync, Describe, TimeSpan.FromSeconds(45));
        output.WriteLine(Describe());
        return report;

        async Task<bool> HasSettledAsync()
        {
            await pace.WaitForNextTickAsync();
            if (await Record.ExceptionAsync(async () => report = await monitor.ContentionAsync()) is { } error)
            {
                Assert.IsType<LockUnavailableException>(error);
            }

            differedAt = _callers.TrueForAll(each => agrees(each, each.FamilyIn(report))) ? differedAt : LivedTime.Now;
            return LivedTime.Since(differedAt) > 1.5 * Brief;
        }

        string Describe() => string.Concat(_callers.Select(each => $"\n{each.Describe(each.FamilyIn(report))}"));
    }
}
