using System.Diagnostics;
using System.Net;

namespace LockActors.TestKit;

/// <summary>A twemproxy of the test's own, which spreads keys over some Redis servers.</summary>
public sealed class Twemproxy : IAsyncDisposable
{
    private static readonly string? Executable =
        Executables.Find("nutcracker") ?? (File.Exists("/usr/sbin/nutcracker") ? "/usr/sbin/nutcracker" : null);

    private readonly string _folder = Directory.CreateTempSubdirectory("lockactors-twemproxy-").FullName;
    private readonly int[] _ports = FreePorts.Find(2);
    private readonly Process _process;

    private Twemproxy(IEnumerable<RedisServer> shards)
    {
        File.WriteAllLines(
            Path.Combine(_folder, "pools.yml"),
            [
                "locks:", $"  listen: {EndPoint}", "  redis: true", "  hash: murmur", "  hash_tag: \"{}\"",
                "  distribution: modula", "  servers:", .. shards.Select(static shard => $"    - {shard.EndPoint}:1"),
            ]);
        string[] arguments = ["-c", "pools.yml", "-o", "log", "-a", $"{IPAddress.Loopback}", "-s", $"{_ports[1]}"];
        _process = Process.Start(new ProcessStartInfo(Executable!, arguments) { WorkingDirectory = _folder })!;
    }

    /// <summary>Why its tests are skipped; null when they run.</summary>
    public static string? WhyMissing =>
        RedisServer.WhyMissing ?? (Executable is null ? "nutcracker is neither on PATH nor in /usr/sbin" : null);

    public string EndPoint => $"{IPAddress.Loopback}:{_ports[0]}";

    /// <summary>Tells the client library which commands to avoid.</summary>
    public string ConnectionString => $"{EndPoint},proxy=Twemproxy,{PatientRedis.Words}";

    /// <summary>Starts one, and waits until it listens.</summary>
    public static async Task<Twemproxy> StartAsync(IEnumerable<RedisServer> shards)
    {
        var proxy = new Twemproxy(shards);
        await Poll.UntilAsync(proxy.ListensAsync, $"twemproxy at {proxy.EndPoint}", TimeSpan.FromMinutes(1));
        return proxy;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        await Folders.DeleteAsync(_folder);
    }

    private Task<bool> ListensAsync() => _process.HasExited
        ? throw new InvalidOperationException($"twemproxy ended:\n{File.ReadAllText(Path.Combine(_folder, "log"))}")
        : FreePorts.AcceptsAsync(_ports[0]);
}
