using System.Globalization;
using LockActors.TestKit;

namespace LockActors.Upgrade;

/// <summary>One client holds many locks while an application's two silos are replaced gracefully, one after the other.
/// Each silo stops before its successor starts, so the remaining silo gets all grains.</summary>
internal sealed class HeldLocksUpgrade(string redis) : IDisposable
{
    /// <summary>The warning that a lock was lost.</summary>
    private const string LeaseLost = "[5001]";

    /// <summary>Longer than the locks' TTL, so that a lock that is no longer renewed is lost by then.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(32);

    private readonly string _clusterId = $"held-{Guid.NewGuid():N}";
    private readonly List<ChildProcess> _silos = [];
    private ChildProcess? _client;

    /// <param name="builds">The silos' builds, in the order in which they run. The client is of the first.</param>
    /// <param name="latency">The delay of each reply of Redis.</param>
    /// <returns>Whether no lock was lost, or logged as lost.</returns>
    public static async Task<bool> RunAsync(int locks, Build[] builds, TimeSpan latency)
    {
        await using var server = await RedisServer.StartAsync(new() { Latency = latency });
        using var upgrade = new HeldLocksUpgrade(server.AnnouncedEndPoint);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => upgrade.Dispose();
        return await upgrade.RunAsync(locks, builds);
    }

    public void Dispose()
    {
        _client?.Dispose();
        _client = null;
        _silos.ForEach(static silo => silo.Dispose());
        _silos.Clear();
    }

    private async Task<bool> RunAsync(int locks, Build[] builds)
    {
        Queue<ChildProcess> running = new([await StartSiloAsync(builds[0]), await StartSiloAsync(builds[0])]);
        _client = new(Build.Start(builds[0].Client, ["hold", redis, _clusterId, $"{locks}"]));
        await _client.HearAsync("ready");
        Console.WriteLine(
            $"A client holds {locks:N0} locks on two silos of {builds[0].Name}. Cores: {Environment.ProcessorCount}.");
        foreach (var build in builds.Skip(1).SelectMany(static build => new[] { build, build }))
        {
            var start = Now();
            var old = running.Dequeue().Process;
            old.Terminate();
            await old.WaitForExitAsync().WaitAsync(ChildProcess.Patience);
            var stopped = Now();
            running.Enqueue(await StartSiloAsync(build));
            await CountLostAsync($"A silo stopped in {(stopped - start).TotalSeconds:0.0} s, and one of {build.Name} "
                + $"started in {(Now() - stopped).TotalSeconds:0.0} s");
        }

        await RealTime.PassAsync(Aftermath);
        var lost = await CountLostAsync($"{Aftermath.TotalSeconds} s later");
        var lines = _silos.SelectMany(static silo => silo.Lines).ToList();
        await File.WriteAllLinesAsync("held-silos.log", lines);
        await File.WriteAllLinesAsync("held-client.log", _client.Lines);
        var logged = lines.Count(static line => line.Contains(LeaseLost, StringComparison.Ordinal));
        Console.WriteLine($"Of {locks:N0} locks, {lost:N0} were lost, and {logged:N0} were logged as lost.");
        return lost == 0 && logged == 0;
    }

    private async Task<ChildProcess> StartSiloAsync(Build build)
    {
        var ports = FreePorts.Find(2);
        string[] args = ["silo", redis, _clusterId, $"{ports[0]}", $"{ports[1]}"];
        var silo = new ChildProcess(Build.Start(build.Client, args));
        _silos.Add(silo);
        await silo.HearAsync("ready");
        return silo;
    }

    private async Task<int> CountLostAsync(string stage)
    {
        var question = $"{Guid.NewGuid():N}";
        _client!.Tell(question);
        var answer = (await _client.HearAsync($"{question}:")).Split(' ')
            .Select(static number => int.Parse(number, CultureInfo.InvariantCulture)).ToArray();
        Console.WriteLine($"{stage}: {answer[0]:N0} lost; the shortest validity was {answer[1] / 1000.0:0.0} s.");
        return answer[0];
    }

    private static TimeSpan Now() => TimeProvider.System.Monotonic();
}
