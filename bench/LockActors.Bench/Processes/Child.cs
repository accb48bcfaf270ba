using System.Diagnostics;
using System.Text.Json;

namespace LockActors.Bench.Processes;

/// <summary>A process that this program started, and what it is asked.</summary>
internal sealed class Child : IDisposable
{
    private readonly string _name;
    private readonly Process _process;

    private Child(string name, Process process)
    {
        _name = name;
        _process = process;
    }

    /// <summary>Starts this program again, in a role.</summary>
    public static Child StartSelf(string name, IEnumerable<string> args)
    {
        string[] self = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet"
            ? [Environment.GetCommandLineArgs()[0]]
            : [];
        return Start(name, Environment.ProcessPath!, [.. self, .. args]);
    }

    public static Child Start(string name, string program, IEnumerable<string> args)
    {
        var start = new ProcessStartInfo(program, args)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        return new Child(name, Process.Start(start)!);
    }

    /// <summary>What it says when it is ready.</summary>
    public async Task<T> HearAsync<T>(CancellationToken cancellationToken)
    {
        var line = await _process.StandardOutput.ReadLineAsync(cancellationToken);
        return line is null ? throw new ChildEndedException(_name) : JsonSerializer.Deserialize<T>(line)!;
    }

    public async Task<T> AskAsync<T>(object order, CancellationToken cancellationToken)
    {
        try
        {
            await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(order).AsMemory(), cancellationToken);
            await _process.StandardInput.FlushAsync(cancellationToken);
        }
        catch (IOException error)
        {
            throw new ChildEndedException(_name, error);
        }

        return await HearAsync<T>(cancellationToken);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
