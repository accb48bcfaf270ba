using LockActors.Client;
using LockActors.Client.Http;
using LockActors.Client.Orleans;
using LockActors.Monitoring;
using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Cluster;

/// <summary>After each kind of fault, the contention report of two real servers is compared with what callers over
/// Orleans and over HTTP have counted.</summary>
[Trait(TestLength.Name, TestLength.Long)]
public sealed class ContentionComparisonTests(ITestOutputHelper output) : IAsyncLifetime, IDisposable
{
    private static readonly AcquireOptions Brief = new() { Wait = TimeSpan.FromSeconds(2) };

    private LocalCluster _cluster = null!;
    private ClusterClient _client = null!;
    private HttpLockService? _http;
    private CallerTally[] _callers = [];

    public async Task InitializeAsync()
    {
        if (RedisServer.WhyMissing is null)
        {
            _cluster = await LocalCluster.StartAsync(silos: 2);
            _client = await _cluster.ConnectAsync();
            await _cluster.UntilWholeAsync(_client);
            _http = new(_cluster.Silos[0].Http1);
            _callers = [new("orleans", _client.Locks), new("http", new(_http))];

            // The callers' own times would include the compilation of cold code.
            await using var warm = await _client.Locks.AcquireAsync("warm/up");
            await Task.WhenAll(new LockClient[] { _client.Locks, new(_http) }.Select(static client =>
                new CallerTally("warm", client).CallAsync("up", Brief)));
        }
    }

    public async Task DisposeAsync() => await (_cluster?.DisposeAsync() ?? default);

    public void Dispose() => _http?.Dispose();

    [RedisFact]
    public async Task Report_OfSaturatedLocks_HasTheTimeoutsOfTheCallers()
    {
        var permit = Brief with { Mode = LockMode.Semaphore, Limit = 3 };
        var hold = TimeSpan.FromMilliseconds(100);

        await EachAsync(300, (callers, n) => n % 2 == 0
            ? callers.CallAsync("pool", permit, hold)
            : callers.CallAsync("hot", Brief, hold));

        await CompareAsync("saturated");
    }

    [RedisFact]
    public async Task Report_OfWaitsInsideClients_HasTheirTime()
    {
        await using var first = await _client.Locks.AcquireAsync("orleans/lamp");
        await using var second = await _client.Locks.AcquireAsync("http/lamp");

        await EachAsync(58, static (callers, _) => callers.CallAsync("lamp", new() { Wait = TimeSpan.FromSeconds(6) }));

        foreach (var (callers, family) in await CompareAsync(kind: null))
        {
            Assert.InRange(family.TimeWaited, 0.9 * callers.Waited, 1.1 * callers.Waited);
        }
    }

    [RedisFact]
    public async Task Report_AfterRedisHasPaused_NamesTheStore()
    {
        await _cluster.Leases!.FreezeAsync();

        await EachAsync(36, static (callers, n) => callers.CallAsync(
            $"{n}", new() { Wait = TimeSpan.FromSeconds(n % 2 == 0 ? 0 : 8) }));
        await _cluster.Leases.ThawAsync();

        await CompareAsync("store");
    }

    [RedisFact]
    public async Task Report_AfterASiloHasCrashed_NamesIt()
    {
        var held = await Task.WhenAll(_callers.SelectMany(callers => Enumerable.Range(0, 50).Select(
            n => _client.Locks.AcquireAsync(callers.Family.Replace("*", $"{n}", StringComparison.Ordinal)).AsTask())));
        await Task.WhenAll(held.Select(static handle => handle.ReleaseAsync().AsTask()));
        await _cluster.Silos[1].KillAsync();

        await EachAsync(50, static (callers, n) => callers.CallAsync($"{n}", Brief));

        await CompareAsync("silo");
        await Poll.UntilAsync(
            async () => (await ReadAsync()).Lost is [var lost] && lost.Contains($":{_cluster.Silos[1].SiloPort}:"),
            "the lost silo",
            SupervisedSilo.Patience);
    }

    private Task EachAsync(int count, Func<CallerTally, int, Task> call) =>
        Task.WhenAll(_callers.SelectMany(callers => Enumerable.Range(0, count).Select(n => call(callers, n))));

    private async Task<LockContention> ReadAsync() => await new OrleansLockMonitor(_client.Cluster).ContentionAsync();

    /// <param name="kind">The kind of each family's main problem; null for plain timeouts.</param>
    private async Task<List<(CallerTally Callers, FamilyContention Family)>> CompareAsync(string? kind)
    {
        List<(CallerTally Callers, FamilyContention Family)> pairs = [];
        await Poll.UntilAsync(IsCompleteAsync, Describe, TimeSpan.FromMinutes(1));
        output.WriteLine(Describe());
        Assert.All(pairs, pair =>
        {
            Assert.NotEqual(0, pair.Callers.Failed);
            Assert.Equal(kind, pair.Family.Problems.FirstOrDefault(static one => one.Kind != "timeouts")?.Kind);
        });
        return pairs;

        async Task<bool> IsCompleteAsync()
        {
            if (await Record.ExceptionAsync(PairAsync) is { } error)
            {
                Assert.IsType<LockUnavailableException>(error);
            }

            return pairs.Count == _callers.Length
                && pairs.TrueForAll(static pair => pair.Callers.IsCountedIn(pair.Family));
        }

        async Task PairAsync() => pairs =
        [
            .. _callers.Join(
                (await ReadAsync()).Families, static each => each.Family, static each => each.Name, ValueTuple.Create),
        ];

        string Describe() => string.Join('\n', _callers.Select(callers =>
            pairs.Find(pair => pair.Callers == callers).Family is { } family
                ? $"{callers}; reported: {family.Timeouts}, {CallerTally.UnavailableOf(family)}, "
                    + $"{family.TimeWaited.TotalSeconds:0.0} s"
                : $"{callers}; not reported"));
    }
}
