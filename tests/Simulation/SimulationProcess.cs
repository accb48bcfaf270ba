using System.Diagnostics;
using System.Text;
using LockActors.TestKit;

namespace LockActors.Simulation;

/// <summary>A process that runs one range of seeds after another, so that their code is compiled only once. If it
/// crashes, the next range gets a new one.</summary>
public sealed class SimulationProcess : IDisposable
{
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
    public async Task<(bool HasPassed, string Report)> TryRunAsync(string arguments)
    {
        var process = _process ??= Start();
        await process.StandardInput.WriteLineAsync(arguments);
        var report = new StringBuilder();
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line is Program.Passed or Program.Failed)
            {
                return (line == Program.Passed, $"{report}");
            }

            report.AppendLine(line);
        }

        report.Append(await _errors);
        Dispose();
        return (false, $"{report}");
    }

    public void Dispose()
    {
        _process?.Kill();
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
