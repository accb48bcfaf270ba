using System.Globalization;
using LockActors.TestKit;

namespace LockActors.Bench.Processes;

/// <summary>One silo of the shipped server, on free ports. Disposing kills it.</summary>
internal sealed class LockServer : IDisposable
{
    /// <summary>Orleans records the size of each message that it writes to a connection.</summary>
    private const string SentMessages = "orleans_messaging_sent_messages_size_bytes_count";
    private const string CompilationTime = "dotnet_jit_compilation_time_seconds_total";

    /// <param name="program">The build and its settings.</param>
    /// <param name="redis">The Redis that stores the leases.</param>
    /// <param name="membership">The Redis with the membership table; null for a silo that is alone.</param>
    public LockServer(ServerProgram program, string redis, string? membership = null)
    {
        var ports = FreePorts.Find(3);
        GatewayPort = ports[2];
        string[] clustering = membership is null ? [] : ["--clustering", "redis", "--cluster-redis", membership];
        string[] command =
        [
            .. program.Command, "--port", $"{ports[0]}", "--silo-port", $"{ports[1]}", "--gateway-port", $"{ports[2]}",
            "--store", "redis", "--redis", redis, .. clustering, .. program.Settings,
        ];
        Process = new ServerProcess("The lock server", command, ports[0]);
    }

    public ServerProcess Process { get; }

    public int GatewayPort { get; }

    public Task WaitUntilReadyAsync(CancellationToken cancellationToken) =>
        Process.GetAsync("/health/ready", cancellationToken);

    /// <summary>Reads its metrics, which the server caches for 300 ms.</summary>
    /// <returns>The messages that it has sent to silos and clients, and its seconds of JIT compilation.</returns>
    public async Task<(double Messages, double Compiling)> ReadMetricsAsync(CancellationToken cancellationToken)
    {
        var lines = (await Process.GetAsync("/metrics", cancellationToken)).Split('\n');
        return (Sum(SentMessages), Sum(CompilationTime));

        double Sum(string metric) => lines
            .Where(line => line.StartsWith(metric, StringComparison.Ordinal))
            .Sum(static line => double.Parse(line.AsSpan(line.LastIndexOf(' ')), CultureInfo.InvariantCulture));
    }

    public void Dispose() => Process.Dispose();
}
