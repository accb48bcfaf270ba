using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Upgrade;

/// <summary>Three silos and clients of both versions by every way in; then one silo after the other is
/// replaced. A release that saves locks is then rolled back to, and upgraded again while silos of both versions
/// pause.</summary>
internal static class RollingUpgrade
{
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(5);

    /// <summary>While a silo leaves and another joins, keys move.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(3);

    /// <summary>Otherwise a release frees the lock at once.</summary>
    private static readonly TimeSpan LongestHandOff = TimeSpan.FromSeconds(1);

    /// <summary>A request that a leaving silo has delayed gets its position when its client asks again.</summary>
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(1);

    /// <param name="latency">The delay of each reply of Redis.</param>
    /// <returns>Whether every promise was kept.</returns>
    public static async Task<bool> RunAsync(Build from, Build to, int rounds, TimeSpan latency)
    {
        await using var server = await RedisServer.StartAsync(new() { Latency = latency });
        var redis = server.AnnouncedEndPoint;
        Console.WriteLine(await LatencyCheck.RunAsync([redis], LatencyCheck.RedisPing, latency));
        var clusterId = $"upgrade-{Guid.NewGuid():N}";
        var silos = Enumerable.Range(0, 3).Select(_ => new Silo(redis, clusterId)).ToList();
        var clients = new List<(string Name, ChildProcess Process)>();
        await using var balancer = new Balancer(silos);
        AppDomain.CurrentDomain.ProcessExit += EndAll;
        try
        {
            foreach (var silo in silos)
            {
                await silo.StartAsync(from);
            }

            var ports = string.Join(", ", silos.Select(static silo => silo.Port));
            Console.WriteLine($"Three silos of {from.Name} serve HTTP on ports {ports}.");
            clients.AddRange(StartClients([from, to], balancer.Address, redis, clusterId));
            await Task.WhenAll(clients.Select(static client => client.Process.HearAsync("ready")));
            clients.ForEach(client => client.Process.Tell(from.SavesLocks ? "go saving" : "go"));
            List<(string Name, TimeSpan From)> stages = [($"silos of {from.Name}", Now())];

            // At the start, as after a replacement, new processes must compile their code first.
            List<(TimeSpan From, TimeSpan Until)> replacements = [(Now(), Now() + Steady)];
            await LoadAsync();

            // The second upgrade meets lists of holders that the earlier release has not kept up to date.
            Build[] thereAndBack = from.SavesLocks ? [to, from] : [];
            var pauses = new SiloPauses();
            foreach (var (round, build) in thereAndBack.Concat(Enumerable.Repeat(to, rounds)).Index())
            {
                stages.Add(($"to {build.Name}", Now()));
                var pausing = from.SavesLocks && round == thereAndBack.Length ? pauses : null;
                replacements.AddRange(
                    await ReplaceAsync(silos, build, stages[0].From, pausing, () => PresentAsync(build)));
                stages.Add(($"of {build.Name}", Now()));
                await Task.WhenAll(LoadAsync(), PresentAsync(build));
            }

            clients.ForEach(static client => client.Process.Tell("end"));
            await Task.WhenAll(clients.Select(static client => client.Process.HearAsync("over")));
            clients.ForEach(static client => File.WriteAllLines($"{client.Name}.log", client.Process.Lines));
            foreach (var silo in silos)
            {
                await silo.StopAsync();
            }

            return Tell(
                stages,
                replacements,
                pauses,
                [.. clients.SelectMany(static client => ClientLog.Read(client.Name, client.Process.Lines))],
                from.SavesLocks
                    ? [.. clients.SelectMany(static client => ClientLog.ReadSaved(client.Process.Lines))]
                    : null,
                silos);
        }
        finally
        {
            AppDomain.CurrentDomain.ProcessExit -= EndAll;
            EndAll(null, EventArgs.Empty);
        }

        // Silos of 0.6 accept the ids of ended leases, so clients present them only when none runs.
        async Task PresentAsync(Build running)
        {
            if (running == to)
            {
                var order = $"present {Guid.NewGuid():N}";
                clients.ForEach(client => client.Process.Tell(order));
                await Task.WhenAll(clients.Select(client => client.Process.HearAsync($"done: {order}")));
            }
        }

        void EndAll(object? sender, EventArgs e)
        {
            clients.ForEach(static client => client.Process.Dispose());
            silos.ForEach(static silo => silo.Dispose());
        }
    }

    private static IEnumerable<(string Name, ChildProcess Process)> StartClients(
        Build[] builds, string balancer, string redis, string clusterId)
    {
        var ways = builds.SelectMany(build => new (Build Build, string Name, string[] Way)[]
        {
            (build, $"{build.Name}-http", ["http", balancer]),
            (build, $"{build.Name}-orleans", ["orleans", redis, clusterId]),
        }).ToList();
        return ways.Select((way, index) => (
            way.Name,
            new ChildProcess(Build.Start(
                way.Build.Client, [way.Name, ways[(index + 1) % ways.Count].Name, .. way.Way]))));
    }

    /// <param name="pauses">If it is given, the second silo pauses before and after its replacement, and at the end.
    /// </param>
    /// <param name="afterLastStop">Runs as soon as only new silos are left.</param>
    /// <returns>When each replacement began, and when keys had found their new places.</returns>
    private static async Task<List<(TimeSpan From, TimeSpan Until)>> ReplaceAsync(
        List<Silo> silos, Build to, TimeSpan began, SiloPauses? pauses, Func<Task> afterLastStop)
    {
        var replacements = new List<(TimeSpan From, TimeSpan Until)>();
        foreach (var silo in silos)
        {
            await PauseIfSecondAsync(silo);
            var start = Now();
            await silo.StopAsync();
            var stopped = Now();
            await Task.WhenAll(silo.StartAsync(to), silo == silos[^1] ? afterLastStop() : Task.CompletedTask);
            Console.WriteLine(
                $"Silo {replacements.Count + 1}: SIGTERM at {Since(start)}, ended at {Since(stopped)}, "
                + $"ready as {to.Name} at {Since(Now())}.");
            await LoadAsync();
            replacements.Add((start, Now()));
            await PauseIfSecondAsync(silo);
        }

        await PauseIfSecondAsync(silos[1]);
        return replacements;

        async Task PauseIfSecondAsync(Silo silo)
        {
            if (pauses is not null && silo == silos[1])
            {
                Console.WriteLine($"Silo 2, of {silo.Version}: paused at {Since(Now())}.");
                await pauses.PauseAsync(silo);
            }
        }

        string Since(TimeSpan at) => $"{(at - began).TotalSeconds:0.0} s";
    }

    private static bool Tell(
        IReadOnlyList<(string Name, TimeSpan From)> stages,
        IReadOnlyList<(TimeSpan From, TimeSpan Until)> replacements,
        SiloPauses pauses,
        IReadOnlyCollection<Call> holds,
        IReadOnlyCollection<Call>? saved,
        IReadOnlyCollection<Silo> silos)
    {
        var findings = HistoryChecker.Check(QueueTimes.Assume(holds, LongestRetry), new Promises
        {
            Health = new(Warnings: [], Until: TimeSpan.MaxValue),
            LongestIdle = (from, until) => pauses.Overlap(from, until) ? SiloPauses.Length + LongestGap
                : replacements.Any(one => one.From <= until && one.Until >= from) ? LongestGap
                : LongestHandOff,
        });
        var faults = findings.Where(finding => !pauses.Excuse(finding)).ToList();
        foreach (var excused in findings.Except(faults).CountBy(static finding => finding.Rule))
        {
            Console.WriteLine($"The pauses excuse {excused.Value} findings of the rule {excused.Key}.");
        }

        var idle = HistoryChecker.LongestIdle(holds);
        Report.Write(stages, holds, faults);
        Console.WriteLine($"The longest time without service was {idle.TotalMilliseconds:0} ms.");
        var remarks = silos.Sum(static silo => silo.Remarks.Count);
        Console.WriteLine($"Orleans logged {remarks} errors about messages on their way while silos left or joined.");
        var errors = silos.SelectMany(static silo => silo.Errors).ToList();
        errors.ForEach(Console.WriteLine);
        var isKept = (saved is null || SavedLockReport.Check(stages, saved)) && faults.Count == 0 && errors.Count == 0;
        Console.WriteLine(isKept ? "Every promise was kept." : "The upgrade broke promises.");
        return isKept;
    }

    /// <summary>The clients go on for a while.</summary>
    private static Task LoadAsync() => RealTime.PassAsync(Steady);

    /// <summary>As the clients count.</summary>
    private static TimeSpan Now() => TimeProvider.System.Monotonic();
}
