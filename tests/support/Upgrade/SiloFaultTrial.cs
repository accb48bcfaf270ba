using System.Globalization;
using LockActors.TestKit;

namespace LockActors.Upgrade;

/// <summary>Stops, pauses or kills some of an application's three silos, which have Orleans' default settings, while
/// a plain Orleans client or another silo uses locks.</summary>
internal sealed class SiloFaultTrial(Build build, string fault, TimeSpan duration) : IDisposable
{
    private const string AllFaults = "none,stop,pause,hang,hang-beside-callers,kill,kill-two";
    private const string CallersInSilo = "hang-beside-callers";
    private const string Silo = "standby-silo";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(4);

    /// <summary>Every lock has been renewed by then.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);

    private readonly string _clusterId = $"faults-{Guid.NewGuid():N}";
    private readonly List<ChildProcess> _processes = [];

    /// <summary>Prints a table with a row for each fault and build.</summary>
    /// <param name="seconds">How long the load runs after each fault.</param>
    /// <returns>Whether the last build failed no acquire, and lost no lock.</returns>
    public static async Task<bool> RunAsync(int seconds, Build[] builds, TimeSpan latency)
    {
        var faults = (Environment.GetEnvironmentVariable("LOCKACTORS_FAULTS") ?? AllFaults).Split(',');
        if (faults.Except(AllFaults.Split(',')).FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException($"LOCKACTORS_FAULTS has '{unknown}'; it takes any of {AllFaults}.");
        }

        var masters = Number(Environment.GetEnvironmentVariable("LOCKACTORS_MASTERS") ?? "1");
        Console.WriteLine("| fault | build | acquires failed | locks lost | second holders | longest call |");
        Console.WriteLine("|---|---|---|---|---|---|");
        var isKept = true;
        foreach (var (fault, build) in faults.SelectMany(fault => builds.Select(build => (fault, build))))
        {
            var servers = await Task.WhenAll(
                Enumerable.Range(0, masters).Select(_ => RedisServer.StartAsync(new() { Latency = latency })));
            using var trial = new SiloFaultTrial(build, fault, TimeSpan.FromSeconds(seconds));
            AppDomain.CurrentDomain.ProcessExit += (_, _) => trial.Dispose();
            isKept &= await trial.RunAsync(servers) || build != builds[^1];
            await Task.WhenAll(servers.Select(static server => server.DisposeAsync().AsTask()));
        }

        return isKept;
    }

    public void Dispose()
    {
        _processes.ForEach(static process => process.Dispose());
        _processes.Clear();
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static async Task WaitAsync(TimeSpan time)
    {
        using var timer = new PeriodicTimer(time);
        await timer.WaitForNextTickAsync();
    }

    private async Task<bool> RunAsync(RedisServer[] servers)
    {
        await Task.WhenAll(servers.Select(QuorumMarker.AdmitAsync));
        var redis = servers[0].AnnouncedEndPoint;
        var masters = string.Join(',', servers.Select(static server => server.AnnouncedEndPoint));
        foreach (var role in new[] { Silo, Silo, fault == CallersInSilo ? "steady-silo" : Silo })
        {
            var ports = FreePorts.Find(2);
            await StartAsync(role, redis, _clusterId, $"{ports[0]}", $"{ports[1]}", masters, "Exclude", "00:10:00");
        }

        var caller = fault == CallersInSilo ? _processes[^1] : await StartAsync("steady", redis, _clusterId);
        await WaitAsync(WarmUp);
        await InjectAsync();
        await WaitAsync(duration);
        caller.Tell("end");
        var result = Array.ConvertAll((await caller.HearAsync("result:")).Split(' '), Number);
        Console.WriteLine($"| {fault} | {build.Name} | {result[1]:N0} of {result[0]:N0} | {result[2]} | {result[3]} "
            + $"| {result[4] / 1000.0:0.0} s |");
        await File.WriteAllLinesAsync(
            $"{fault}-{build.Name}.log", _processes.SelectMany(static process => process.Lines));
        return result is [_, 0, 0, 0, _];
    }

    private async Task<ChildProcess> StartAsync(params string[] args)
    {
        _processes.Add(new(Build.Start(build.Client, args)));
        await _processes[^1].HearAsync("ready");
        return _processes[^1];
    }

    private async Task InjectAsync()
    {
        var first = _processes[0].Process;
        switch (fault)
        {
            case "stop":
                first.Terminate();
                break;
            case "pause":
                await first.FreezeAsync();
                await WaitAsync(Pause);
                await first.ThawAsync();
                break;
            case "hang" or CallersInSilo:
                await first.FreezeAsync();
                break;
            case "kill" or "kill-two":
                await Task.WhenAll(_processes.Take(fault == "kill" ? 1 : 2).Select(static silo => silo.KillAsync()));
                break;
        }
    }
}
