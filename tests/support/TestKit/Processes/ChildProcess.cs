using System.Diagnostics;

namespace LockActors.TestKit;

/// <summary>A process of this build, which speaks in lines.</summary>
public sealed class ChildProcess : IDisposable
{
    /// <summary>How long a process may take to do what a test waits for. On a busy machine it takes half a minute to
    /// start.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly Lock _gate = new();
    private readonly List<string> _lines = [];
    private int _open = 2;

    /// <summary>Starts an executable of this build.</summary>
    public ChildProcess(string project, params string[] args)
        : this(Executables.OfThisBuild(project, args))
    {
    }

    public ChildProcess(ProcessStartInfo start)
    {
        Process = Process.Start(start)!;
        Process.OutputDataReceived += (_, line) => Add(line.Data);
        Process.ErrorDataReceived += (_, line) => Add(line.Data);
        Process.BeginOutputReadLine();
        Process.BeginErrorReadLine();
    }

    public Process Process { get; }

    /// <summary>What it said so far.</summary>
    public string[] Lines
    {
        get
        {
            lock (_gate)
            {
                return [.. _lines];
            }
        }
    }

    /// <summary>Whether it has ended, and <see cref="Lines"/> are all that it said.</summary>
    public bool HasEnded => Volatile.Read(ref _open) == 0;

    /// <summary>The first line from <paramref name="from"/> on that begins so, once it was said; without that
    /// beginning.</summary>
    /// <exception cref="InvalidOperationException">It ended without such a line.</exception>
    public async Task<string> HearAsync(string beginning, int from = 0)
    {
        string? heard = null;
        var hasEnded = false;
        await Poll.UntilAsync(
            () =>
            {
                // In this order: what it says last comes before its end.
                hasEnded = HasEnded;
                heard = Lines.Skip(from).FirstOrDefault(line => line.StartsWith(beginning, StringComparison.Ordinal));
                return heard is not null || hasEnded;
            },
            $"'{beginning}' from {Process.StartInfo.ArgumentList[0]}", Patience);
        return heard?[beginning.Length..].Trim() ?? throw new InvalidOperationException(
            $"{Process.StartInfo.ArgumentList[0]} ended without '{beginning}':\n{string.Join('\n', Lines)}");
    }

    public void Tell(string command) => Process.StandardInput.WriteLine(command);

    public async Task KillAsync()
    {
        Process.Kill();
        await Process.WaitForExitAsync();
    }

    public void Dispose()
    {
        // Also one that stands still.
        Process.Kill();
        Process.Dispose();
    }

    private void Add(string? line)
    {
        if (line is null)
        {
            Interlocked.Decrement(ref _open);
            return;
        }

        lock (_gate)
        {
            _lines.Add(line);
        }
    }
}
