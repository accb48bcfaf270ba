using System.Diagnostics;
using System.Text;
using LockActors.TestKit;

namespace LockActors.Simulation;

/// <summary>A process that runs one range of seeds after another, so that their code is compiled only once. If it
/// crashes, the next range gets a new one.</summary>
public sealed class SimulationProcess : IDisposable
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(10);

    private Process? _process;
    private Task<string> _errors = Task.FromResult("");

    /// <summary>Runs seeds that must all pass, and returns their report.</summary>
    /// <param name="arguments">The arguments of <see cref="Program"/>.</param>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var (hasPassed, report) = await TryRunAsync(string.Join(' ', arguments));
        return hasPassed ? report : throw new Xunit.Sdk.XunitException(report);
    }

    /// <summary>Runs seeds that may fail.</summary>
    /// <param name="timeLimit">Kills the process, because a seed with an endless loop cannot be cancelled.</param>
    public async Task<(bool HasPassed, string Report)> TryRunAsync(
        string arguments, CancellationToken timeLimit = default)
    {
        var process = _process ??= Start();
        await process.StandardInput.WriteLineAsync(arguments);
        await using var watchdog = timeLimit.Register(() => process.Kill(entireProcessTree: true));
        var report = new StringBuilder();
        while (await process.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            if (line is Program.Passed or Program.Failed)
            {
                return (line == Program.Passed, $"{report}");
            }

            report.AppendLine(line);
        }

        report.Append(timeLimit.IsCancellationRequested ? "The seeds did not end in time." : await _errors);
        Dispose();
        return (false, $"{report}");
    }

    /// <summary>Lets the process exit by itself, so that it stops its Redis and deletes that server's folder.</summary>
    public void Dispose()
    {
        _process?.StandardInput.BaseStream.Dispose();
        if (_process?.WaitForExit(ExitTimeout) == false)
        {
            _process.Kill(entireProcessTree: true);
        }

        _process?.Dispose();
        _process = null;
    }

    private Process Start()
    {
        var process = Process.Start(Executables.OfThisBuild("LockActors.Simulation", []))!;
        _errors = process.StandardError.ReadToEndAsync();
        return process;
    }
}
