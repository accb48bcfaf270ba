using System.Diagnostics;
using LockActors.Bench.Harness;
using LockActors.Bench.Processes;
using LockActors.Bench.Report;
using LockActors.Bench.Systems;
using LockActors.Client;
using LockActors.Client.Http;
using LockActors.TestKit;

namespace LockActors.Bench.Sections;

/// <summary>The rate of a server that has just started, while the runtime still compiles its code. The client runs in
/// this process, so its code is already optimized for every new server.</summary>
internal static class FirstSeconds
{
    private const int Count = 10;

    /// <summary>Unmeasured load on the warm server, which was idle while the new one ran.</summary>
    private static readonly TimeSpan LeadIn = TimeSpan.FromSeconds(2);

    public static async Task<Section> RunAsync(RunOptions options, CancellationToken cancellationToken)
    {
        await using var redis = await RedisServer.StartAsync();
        using var warm = new LockServer(options.Server, redis.EndPoint);
        await warm.WaitUntilReadyAsync(cancellationToken);
        using var service = new HttpLockService(warm.Process.Address);
        using var client = new LockClient(service);
        Console.Error.WriteLine("a server that has just started");
        var isWarm = await WarmUp.RunAsync("the server for the warm rate", WarmUpStepAsync, options.WarmUp);

        var starts = new List<Start>();
        var warmRates = new List<double>();
        for (var number = 1; number <= options.Rounds; number++)
        {
            var start = await MeasureStartAsync(options.Server, cancellationToken);
            await LoadWarmAsync(LeadIn);
            var load = new ForeignLoad();
            var measured = await LoadWarmAsync(options.Duration);
            starts.Add(start with { Foreign = Math.Max(start.Foreign, load.Read()) });
            warmRates.Add(measured.Pairs / measured.Seconds);
            Console.Error.WriteLine($"  round {number}: {string.Join(' ', start.Pairs)}, warm {warmRates[^1]:0}");
        }

        return Summarize(starts, warmRates.Median(static rate => rate), isWarm);

        Task<Measured> LoadWarmAsync(TimeSpan time) =>
            LoadAsync(new CountingTaker(new ClientTaker(client), Count), time, cancellationToken);

        async Task<double> WarmUpStepAsync(TimeSpan time)
        {
            await LoadWarmAsync(time);
            return (await warm.ReadMetricsAsync(cancellationToken)).Compiling + Usage.Now().Compiling;
        }
    }

    private static async Task<Start> MeasureStartAsync(ServerProgram program, CancellationToken cancellationToken)
    {
        await using var redis = await RedisServer.StartAsync();
        var load = new ForeignLoad();
        var begun = Stopwatch.GetTimestamp();
        using var server = new LockServer(program, redis.EndPoint);
        await server.WaitUntilReadyAsync(cancellationToken);
        using var service = new HttpLockService(server.Process.Address);
        using var client = new LockClient(service);
        var taker = new ClientTaker(client);
        await new Holding(taker).TakeOnceAsync(1).WaitAsync(cancellationToken);
        var firstLock = Stopwatch.GetElapsedTime(begun).TotalSeconds;
        var firstLockCpu = server.Process.Cpu;

        var counter = new CountingTaker(taker, Count);
        await LoadAsync(counter, TimeSpan.FromSeconds(Count), cancellationToken);
        return new Start(firstLock, firstLockCpu, counter.Pairs, load.Read());
    }

    private static Task<Measured> LoadAsync(CountingTaker taker, TimeSpan time, CancellationToken cancellationToken) =>
        Workers.RunAsync(Scenario.NewKeys, taker, time).WaitAsync(cancellationToken);

    private static Section Summarize(List<Start> starts, double warmRate, bool isWarm)
    {
        var rates = Enumerable.Range(0, Count).Select(second => starts.Median(start => start.Pairs[second])).ToArray();
        var table = new Table([.. Enumerable.Range(1, Count).Select(static second => $"{second}"), "warm"]);
        table.Add("pairs/s", rates.Append(warmRate).Select(static rate => $"{rate:N0}"));
        table.Add("of the warm rate", rates.Append(warmRate).Select(rate => $"{rate / warmRate:0.00}"));
        return new Section(
            "A server that has just started",
            $"It serves its first lock {starts.Median(static start => start.FirstLock):0.0} s after its start, with "
            + $"{starts.Median(static start => start.FirstLockCpu):0.0} s of processor time. Then 64 workers take new "
            + "keys over HTTP. The columns are the seconds of that load."
            + (isWarm ? "" : " **The warm server was still compiling, so the ratios are too high.**"),
            table,
            starts.Median(static start => start.Foreign));
    }

    private sealed record Start(double FirstLock, double FirstLockCpu, IReadOnlyList<int> Pairs, double Foreign);
}
