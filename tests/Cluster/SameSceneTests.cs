using System.Globalization;
using LockActors.Client.Http;
using LockActors.Client.Orleans;
using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Cluster;

/// <summary>Grains, an Orleans client and an HTTP client play one scene on real servers, and operators see the same.
/// </summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class SameSceneTests(ContentionCluster shared) : IClassFixture<ContentionCluster>
{
    private const int Waiters = 12;
    private const int Timeouts = 24;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [RedisTheory]
    [InlineData("grains")]
    [InlineData("orleans")]
    [InlineData("http")]
    public async Task Waiters_OfWhomSomeTimeOut_AreAllInThePagesAndMetrics(string kind)
    {
        await shared.Cluster.UntilWholeAsync(shared.Witness);
        using var http = new HttpLockService(shared.Cluster.Silos[0].Http1);
        var monitor = new OrleansLockMonitor(shared.Witness.Cluster);
        var callers = kind == "grains"
            ? await CallerTally.InGrainsAsync(kind, shared.Witness.Cluster)
            : CallerTally.InClient(kind, kind == "http" ? new(http) : shared.Witness.Locks);
        var key = callers.KeyOf("1");
        var earlier = await SumAsync("lockactors_requests_failed_total", "timedout");
        await using var held = await shared.Witness.Locks.AcquireAsync(
            key, new() { Holder = "restock/1", Wait = Patience, Ttl = SupervisedSilo.Patience });

        var waits = CallAsync(Waiters, Patience);
        await UntilAsync(Waiters, async () => (await http.GetAsync(key)).WaiterCount);
        await CallAsync(Timeouts, TimeSpan.FromSeconds(3));

        await UntilAsync(new View(Waiters, Waiters, Waiters, Timeouts, Timeouts, Timeouts, "restock"), ReadAsync);
        await held.ReleaseAsync();
        await waits;
        Assert.Equal((Waiters, Timeouts), (callers.Grants, callers.Timeouts));

        Task CallAsync(int count, TimeSpan wait) =>
            Task.WhenAll(Enumerable.Range(0, count).Select(_ => callers.CallAsync(new("1", wait))));

        async Task<View> ReadAsync()
        {
            var overview = await monitor.OverviewAsync();
            var family = callers.FamilyIn(await monitor.ContentionAsync());
            return new(
                (await http.GetAsync(key)).WaiterCount,
                overview.Waiting,
                await SumAsync("lockactors_waiters", ""),
                family.Timeouts,
                overview.Failures.TimedOut - earlier,
                await SumAsync("lockactors_requests_failed_total", "timedout") - earlier,
                BlamedIn(family));
        }
    }

    /// <summary>The holder that has an incident with the waiters, and is charged with nearly all their time.</summary>
    private static string? BlamedIn(FamilyContention family) =>
        family is { Incidents: [{ Waiters: >= Waiters, Failed: > 0 }], Holders: [var first, ..] }
            && first.WaitCaused > 0.8 * family.TimeWaited
            ? first.Name
            : null;

    /// <summary>A busy silo may miss the deadline of a query, which is then repeated.</summary>
    private static Task UntilAsync<T>(T expected, Func<Task<T>> read)
    {
        object? seen = null;
        return Poll.UntilAsync(
            async () =>
            {
                seen = await Record.ExceptionAsync(async () => seen = await read()) ?? seen;
                return Equals(expected, seen);
            },
            () => $"{expected}, instead of {seen}",
            Patience / 2);
    }

    private async Task<long> SumAsync(string metric, string tag)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var pages = await Task.WhenAll(
            shared.Cluster.Silos.Select(silo => http.GetStringAsync(new Uri(silo.Http1, "/metrics"))));
        return pages.SelectMany(static page => page.Split('\n'))
            .Where(line => line.StartsWith(metric, StringComparison.Ordinal))
            .Where(line => line.Contains(tag, StringComparison.Ordinal))
            .Sum(static line => long.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }

    private sealed record View(
        int WaitersOfLock,
        int WaitersInOverview,
        long WaitersInMetrics,
        long TimeoutsOfFamily,
        long TimeoutsInOverview,
        long TimeoutsInMetrics,
        string? Blamed);
}
