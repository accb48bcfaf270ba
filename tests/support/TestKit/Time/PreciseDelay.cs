using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace LockActors.TestKit;

/// <summary>Delays of one fixed length, exact to about 0.1 ms. The timers of .NET follow the kernel's tick, and
/// turn 1 ms into as many as 4.</summary>
public sealed class PreciseDelay : IDisposable
{
    private readonly BlockingCollection<(long Due, Action Continue)> _pending = [];
    private readonly long _ticks;

    public PreciseDelay(TimeSpan length)
    {
        _ticks = (long)(length.TotalSeconds * Stopwatch.Frequency);
        new Thread(Run) { IsBackground = true, Name = "precise delay" }.Start();
    }

    /// <summary>Blocks the thread until a <see cref="Stopwatch"/> timestamp.</summary>
    public static void SleepUntil(long due)
    {
        for (var left = due - Stopwatch.GetTimestamp(); left > 0; left = due - Stopwatch.GetTimestamp())
        {
            _ = Sleep((uint)(left * 1_000_000 / Stopwatch.Frequency) + 1);
        }
    }

    /// <summary>Runs an action after the delay, on this object's thread. Actions keep their order.</summary>
    public void Post(Action action) => _pending.Add((Stopwatch.GetTimestamp() + _ticks, action));

    public Task WaitAsync()
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(done.SetResult);
        return done.Task;
    }

    public void Dispose() => _pending.CompleteAdding();

    [DllImport("libc", EntryPoint = "usleep")]
    private static extern int Sleep(uint microseconds);

    private void Run()
    {
        foreach (var (due, action) in _pending.GetConsumingEnumerable())
        {
            SleepUntil(due);
            action();
        }
    }
}
