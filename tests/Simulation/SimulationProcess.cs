using System.Diagnostics;
using System.Text;
using LockActors.TestKit;

namespace LockActors.Simulation;

/// <summary>A process that runs one range of seeds after another, so that their code is compiled only once. A range
/// that fails ends it, and the next range gets a new one.</summary>
public sealed class SimulationProcess : IDisposable
{
    private Process? _process;
    private Task<string> _errors = Task.FromResult("");

    /// <summary>Runs seeds that must all pass, and returns their report.</summary>
    /// <param name="arguments">The arguments of <see cref="Program"/>.</param>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var process = _process ??= Start();
        await process.StandardInput.WriteLineAsync(string.Join(' ', arguments));
        var report = new StringBuilder();
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line == Program.Passed)
            {
                return $"{report}";
            }

            report.AppendLine(line);
        }

        report.Append(await _errors);
        Dispose();
        throw new Xunit.Sdk.XunitException($"{report}");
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
