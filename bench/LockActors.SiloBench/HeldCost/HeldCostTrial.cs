namespace LockActors.SiloBench.HeldCost;

/// <summary>Compares the processor time of held exclusive locks: with DistributedLock.Redis, and with a plain Orleans
/// client of an application's three silos. The systems run one after the other.</summary>
internal sealed class HeldCostTrial(TrialSettings settings, TimeSpan duration, TimeSpan latency)
{
    public static readonly TimeSpan RenewalInterval = LockRequest.DefaultTtl / 3;

    /// <summary>The share of a core below which the JIT compilers of a system count as finished.</summary>
    private const double QuietCompilers = 0.01;

    /// <summary>Renewals come in waves, so only whole intervals are measured.</summary>
    private readonly TimeSpan _window = RenewalInterval * Math.Max(1, Math.Ceiling(duration / RenewalInterval));

    private bool _hasLostLocks;

    /// <summary>Prints a table, and each build's ratio to DistributedLock over all runs.</summary>
    /// <returns>Whether the comparison is valid. It is not if a lock was lost, and so no longer renewed.</returns>
    public async Task<bool> RunAsync(Build[] builds)
    {
        Console.WriteLine("| run | system | held locks | client | silos | Redis | total, of one core "
            + "| of which JIT | times DistributedLock | locks lost |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|---|---|");
        List<(string Name, double Ratio)> ratios = [];
        for (var run = 1; run <= settings.Runs; run++)
        {
            var baseline = await MeasureDistributedLockAsync(run);
            foreach (var build in run <= settings.PeerRuns ? builds : builds[^1..])
            {
                ratios.Add((build.Name, await MeasureSilosAsync(run, build, baseline) / baseline));
            }
        }

        foreach (var build in ratios.GroupBy(static one => one.Name, static one => one.Ratio))
        {
            Console.WriteLine($"\n{build.Key}: {build.Average():0.00} times the processor time of DistributedLock "
                + $"({build.Min():0.00} to {build.Max():0.00}), with the cost of the idle cluster.");
        }

        return !_hasLostLocks;
    }

    /// <summary>Waits until the JIT compilers are quiet. In a new silo, they take more time than the renewals.
    /// </summary>
    private static async Task WarmUpAsync(Deployment deployment, RunningCluster cluster, TimeSpan longest)
    {
        for (var (left, quietIntervals) = (longest, 0); left.Ticks > 0 && quietIntervals < 2; left -= RenewalInterval)
        {
            var shares = await ProcessorShares.MeasureAsync(cluster, deployment.Masters, RenewalInterval);
            deployment.Note($"Warm-up: {shares.ToCells()}");
            quietIntervals = shares.Compiling < QuietCompilers ? quietIntervals + 1 : 0;
        }
    }

    private async Task<double> MeasureDistributedLockAsync(int run)
    {
        await using var deployment = new Deployment($"held-cost-{DistributedLockClient.Role}-{run}.log");
        await deployment.StartRedisAsync(settings.Masters, latency);
        var masters = string.Join(',', deployment.Masters.Select(static server => server.AnnouncedEndPoint));
        var client = deployment.Start(
            "client", [.. Deployment.Self, DistributedLockClient.Role, masters, $"{settings.HeldLocks}"]);
        return await MeasureHeldAsync($"{run} | DistributedLock", deployment, new([], client), baseline: null);
    }

    private async Task<double> MeasureSilosAsync(int run, Build build, double baseline)
    {
        await using var deployment = new Deployment($"held-cost-{build.Name}-{run}.log");
        await deployment.StartRedisAsync(settings.Masters, latency);
        var cluster = await ApplicationCluster.StartAsync(deployment, build, new("renewing", $"{settings.HeldLocks}"));
        await cluster.Caller.HearAsync("ready");
        await WarmUpAsync(deployment, cluster, _window);
        var idle = await ProcessorShares.MeasureAsync(cluster, deployment.Masters, _window / 2);
        Console.WriteLine($"| {run} | {build.Name} | 0 | {idle.ToCells()} | {idle.Total / baseline:0.00} | |");
        return await MeasureHeldAsync($"{run} | {build.Name}", deployment, cluster, baseline);
    }

    private async Task<double> MeasureHeldAsync(
        string row, Deployment deployment, RunningCluster cluster, double? baseline)
    {
        cluster.Caller.Tell("hold");
        await cluster.Caller.HearAsync("held");
        await WarmUpAsync(deployment, cluster, 5 * _window);
        var held = await ProcessorShares.MeasureAsync(cluster, deployment.Masters, _window);
        cluster.Caller.Tell("end");
        var lost = await cluster.Caller.HearAsync("lost:");
        _hasLostLocks |= lost != "0";
        var ratio = held.Total / (baseline ?? held.Total);
        Console.WriteLine($"| {row} | {settings.HeldLocks:N0} | {held.ToCells()} | {ratio:0.00} | {lost} |");
        return held.Total;
    }
}
