using System.Diagnostics;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>The script behind <c>./run.sh --silos N</c>, with silo processes of this build.</summary>
internal sealed class ClusterScript : IAsyncDisposable
{
    public const string Ready = "A cluster of 2 silos";

    /// <summary>From here on, all three ports of a silo lie below the ports of outgoing connections.</summary>
    private const int LowestPort = 2_000;
    private const int HighestPort = 2_300;
    private const int SiloPortAbove = 10_000;
    private const int GatewayPortAbove = 20_000;
    private const int StartAttempts = 5;

    private ClusterScript(ChildProcess script, int port) => (Script, Port) = (script, port);

    public ChildProcess Script { get; }

    /// <summary>The port of the first silo; that of the second is the next.</summary>
    public int Port { get; }

    /// <summary>Starts two silos and waits until they are a cluster. When another program takes one of their ports
    /// before they do, they start again on others.</summary>
    public static async Task<ClusterScript> StartAsync(params string[] args)
    {
        for (var attempt = 1; ; attempt++)
        {
            var port = FindPort(2);
            var started = new ClusterScript(Run(["--silos", "2", "--port", $"{port}", .. args]), port);
            try
            {
                await started.Script.HearAsync(Ready);
                return started;
            }
            catch (InvalidOperationException) when (
                attempt < StartAttempts && SiloProcess.HasLostItsPorts(started.Script))
            {
                await started.DisposeAsync();
            }
        }
    }

    /// <summary>Runs the script.</summary>
    /// <param name="args">Its arguments.</param>
    /// <param name="path">Folders to look for programs in, before all other ones.</param>
    public static ChildProcess Run(string[] args, string path = "")
    {
        // artifacts/bin/PROJECT/CONFIGURATION
        var here = Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);
        var bin = Path.GetDirectoryName(Path.GetDirectoryName(here))!;
        var root = Path.GetFullPath(Path.Combine(bin, "..", ".."));
        var silo = Path.Combine(bin, "LockActors.Silo", Path.GetFileName(here), "LockActors.Silo.dll");
        var start = new ProcessStartInfo(Path.Combine(root, "eng", "cluster.sh"), [silo, .. args])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["PATH"] = $"{path}:{Environment.GetEnvironmentVariable("PATH")}".TrimStart(':');
        return new ChildProcess(start);
    }

    /// <summary>Stops the silos in order; the exit code.</summary>
    public async Task<int> StopAsync()
    {
        Script.Process.Terminate();
        await Script.Process.WaitForExitAsync().WaitAsync(ChildProcess.Patience);
        return Script.Process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!Script.Process.HasExited)
        {
            Script.Process.Kill(entireProcessTree: true);
            await Script.Process.WaitForExitAsync();
        }

        Script.Dispose();
    }

    /// <summary>A port for HTTP such that all that the script derives from it are free.</summary>
    private static int FindPort(int silos) => Enumerable.Range(0, 1000)
        .Select(static _ => Random.Shared.Next(LowestPort, HighestPort))
        .First(port => Enumerable.Range(port, silos)
            .SelectMany(static http => new[] { http, http + SiloPortAbove, http + GatewayPortAbove })
            .All(FreePorts.IsFree));
}
