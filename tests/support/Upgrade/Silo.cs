using System.Net.Sockets;
using System.Text.RegularExpressions;
using LockActors.TestKit;

namespace LockActors.Upgrade;

/// <summary>A silo that keeps its ports when it is replaced by another version.</summary>
internal sealed partial class Silo(string redis, string clusterId) : IDisposable
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(5) };
    private readonly int[] _ports = FreePorts.Find(3);
    private ChildProcess? _process;

    public int Port => _ports[0];

    public string Version { get; private set; } = "";

    /// <summary>Whether the balancer may send it connections.</summary>
    public bool IsReady { get; private set; }

    /// <summary>What LockActors logged above a warning, and ends that were out of order.</summary>
    public List<string> Errors { get; } = [];

    /// <summary>What Orleans logged above a warning: it does so of each message that is on its way to or from a silo
    /// that leaves, whatever the versions, and sends the message again.</summary>
    public List<string> Remarks { get; } = [];

    public async Task StartAsync(Build build)
    {
        Version = build.Name;
        _process = new ChildProcess(Build.Start(
            build.Silo,
            [
                "--port", $"{_ports[0]}", "--silo-port", $"{_ports[1]}", "--gateway-port", $"{_ports[2]}",
                "--cluster-id", clusterId, "--clustering", "redis", "--cluster-redis", redis,
                "--store", "redis", "--redis", redis,
            ]));
        await Poll.UntilAsync(
            AnswersReadyAsync, () => $"a silo of {Version}:\n{string.Join('\n', _process.Lines)}",
            ChildProcess.Patience);
        IsReady = true;
    }

    /// <summary>As an orchestrator stops it: SIGTERM, and its end is waited for.</summary>
    public async Task StopAsync()
    {
        var process = _process!;
        process.Process.Terminate();
        await process.Process.WaitForExitAsync().WaitAsync(ChildProcess.Patience);
        await Poll.UntilAsync(() => process.HasEnded, "the last lines of a silo", ChildProcess.Patience);
        IsReady = false;
        if (process.Process.ExitCode != 0)
        {
            Errors.Add($"a silo of {Version} ended with exit code {process.Process.ExitCode}");
        }

        var lines = process.Lines;
        await File.AppendAllLinesAsync($"silo-{Port}-{Version}.log", lines);
        for (var i = 0; i < lines.Length; i++)
        {
            if (IsError(lines[i]))
            {
                var text = $"a silo of {Version} logged {string.Join(' ', lines.Skip(i).Take(4).Select(Trim))}";
                (lines[i].Contains(": LockActors.", StringComparison.Ordinal) ? Errors : Remarks).Add(text);
            }
        }

        _process = null;
    }

    public async Task PauseAsync(TimeSpan length)
    {
        await _process!.Process.FreezeAsync();
        await RealTime.PassAsync(length);
        await _process.Process.ThawAsync();
    }

    public void Dispose() => _process?.Dispose();

    /// <summary>Silos of some releases write the time before it.</summary>
    private static bool IsError(string line) => Level().IsMatch(line);

    private static string Trim(string line) => line.Trim();

    private async Task<bool> AnswersReadyAsync()
    {
        if (_process!.HasEnded)
        {
            throw new InvalidOperationException(
                $"A silo of {Version} ended at its start:\n{string.Join('\n', _process.Lines)}");
        }

        try
        {
            using var answer = await Http.GetAsync(new Uri($"http://127.0.0.1:{Port}/health/ready"));
            return answer.IsSuccessStatusCode;
        }
        catch (Exception error) when (error is HttpRequestException or SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    [GeneratedRegex("^(?:[0-9T:.-]+Z )?(?:fail|crit): ")]
    private static partial Regex Level();
}
