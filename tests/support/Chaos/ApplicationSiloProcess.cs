using System.Collections.Concurrent;
using System.Diagnostics;
using LockActors.TestKit;

namespace LockActors.Chaos;

/// <summary>The processes of one silo of an application, which all have the same ports.</summary>
/// <param name="args">The arguments of <c>LockActors.UpgradeClient</c>.</param>
internal sealed class ApplicationSiloProcess(string[] args) : IDisposable
{
    /// <summary>A silo with grain storage fails to start while the store has a fault.</summary>
    private const int StartAttempts = 5;

    private readonly ConcurrentQueue<ChildProcess> _lives = new();

    /// <summary>Is held during a fault and the restart after it, so that the silo has one fault at a time.</summary>
    public SemaphoreSlim FaultGate { get; } = new(1);

    public Process Process => _lives.Last().Process;

    public string[] Lines => [.. _lives.SelectMany(static life => life.Lines)];

    /// <summary>Starts the silo unless it runs, and waits until it has joined the cluster.</summary>
    public async Task EnsureRunningAsync()
    {
        for (var attempt = 1; _lives.IsEmpty || Process.HasExited; attempt++)
        {
            var life = new ChildProcess("LockActors.UpgradeClient", args);
            _lives.Enqueue(life);
            try
            {
                await life.HearAsync("ready");
            }
            catch (InvalidOperationException) when (attempt < StartAttempts)
            {
                await life.Process.WaitForExitAsync();
            }
        }
    }

    public Task KillAsync() => _lives.Last().KillAsync();

    public Task DrainAsync()
    {
        Process.Terminate();
        return Process.WaitForExitAsync().WaitAsync(ChildProcess.Patience);
    }

    public void Dispose()
    {
        foreach (var life in _lives)
        {
            life.Dispose();
        }
    }
}
