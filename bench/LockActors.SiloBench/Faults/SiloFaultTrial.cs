using LockActors.SiloBench.Etcd;

namespace LockActors.SiloBench.Faults;

/// <summary>Compares what the faults of servers cost their callers: on an application's three silos, which have
/// Orleans' default settings, and on three members of etcd.</summary>
/// <param name="duration">How long the load runs after each fault.</param>
internal sealed class SiloFaultTrial(TrialSettings settings, TimeSpan duration, TimeSpan latency)
{
    private const string EtcdName = "etcd";

    private readonly List<string> _problems = [];
    private string? _whyNoDrop;

    /// <summary>Prints a table with a row for each fault and system.</summary>
    /// <returns>Whether every run ended, and the last build kept its promises.</returns>
    public async Task<bool> RunAsync(Build[] builds)
    {
        _whyNoDrop = settings.Faults.Intersect(FaultNames.WithPacketFilter).Any()
            ? await PrivateNetwork.TryEnterAsync()
            : null;
        Console.WriteLine("| fault | system | runs | acquires failed | locks lost | second holders | longest call "
            + "| switches to standbys | renewal warnings |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|---|");
        foreach (var fault in settings.Faults)
        {
            foreach (var release in builds[..^1])
            {
                await MeasureRowAsync(fault, release, settings.PeerRuns);
            }

            Judge(fault, await MeasureRowAsync(fault, builds[^1], settings.Runs));
            if (FaultNames.OfAnySystem.Contains(fault))
            {
                await MeasureRowAsync(fault, build: null, settings.EtcdRuns ?? settings.PeerRuns);
            }
        }

        _problems.ForEach(Console.Error.WriteLine);
        return _problems is [];
    }

    private void Judge(string fault, FaultResult? total)
    {
        if (total is { Failed: > 0 } or { Lost: > 0 } or { SecondHolders: > 0 })
        {
            _problems.Add($"{fault}: today's build failed an acquire, lost a lock or had a second holder.");
        }

        if (fault == FaultNames.None && total is { Switches: > 0 })
        {
            _problems.Add($"{fault}: a healthy cluster switched to standbys.");
        }
    }

    /// <param name="build">Null for etcd.</param>
    private async Task<FaultResult?> MeasureRowAsync(string fault, Build? build, int runs)
    {
        if (runs == 0)
        {
            return null;
        }

        var name = build?.Name ?? EtcdName;
        if (WhyNotRun(fault, build) is { } reason)
        {
            Console.WriteLine($"| {fault} | {name} | 0 | not run: {reason} | | | | | |");
            return null;
        }

        List<FaultResult> results = [];
        for (var run = 1; run <= runs; run++)
        {
            if (await TryRunAsync(fault, build, $"{fault}-{name}-{run}.log") is { } result)
            {
                results.Add(result);
            }
        }

        var total = results is [] ? null : results.Aggregate(static (sum, result) => sum.Add(result));
        var broken = results.Count < runs ? $" ({runs - results.Count} broke off)" : "";
        var cells = total?.ToCells(hasEvents: build is not null) ?? "| | | | |";
        Console.WriteLine($"| {fault} | {name} | {results.Count}{broken} | {cells} |");
        return total;
    }

    private string? WhyNotRun(string fault, Build? build) =>
        build is null && !EtcdCluster.IsInstalled ? "etcd is not on PATH"
        : FaultNames.WithPacketFilter.Contains(fault) ? _whyNoDrop
        : null;

    private async Task<FaultResult?> TryRunAsync(string fault, Build? build, string logFile)
    {
        await using var filter = FaultNames.WithPacketFilter.Contains(fault) ? await PacketFilter.CreateAsync() : null;
        await using var deployment = new Deployment(logFile);
        try
        {
            deployment.Note("The run begins.");
            await deployment.StartRedisAsync(build is null ? 0 : settings.Masters, latency);
            var cluster = build is null
                ? EtcdCluster.Start(deployment, filter)
                : await ApplicationCluster.StartAsync(deployment, build, ClusterShape.For(fault), filter);
            return await new FaultRun(fault, deployment, filter).RunAsync(cluster, duration);
        }
        catch (Exception error) when (error is InvalidOperationException or TimeoutException or IOException)
        {
            // The remaining rows are still worth measuring.
            _problems.Add($"The run of {logFile} broke off: {error.Message.Split('\n')[0]}");
            return null;
        }
    }
}
