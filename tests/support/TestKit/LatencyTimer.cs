using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace LockActors.TestKit;

/// <summary>Times overlapping delays of one length on a thread of its own. The timers of .NET follow the kernel's tick,
/// and turn 1 ms into as many as 4.</summary>
internal sealed class LatencyTimer : IDisposable
{
    private readonly BlockingCollection<(long Started, TaskCompletionSource Done)> _pending = [];
    private readonly TimeSpan _length;

    public LatencyTimer(TimeSpan length)
    {
        _length = length;
        new Thread(Run) { IsBackground = true, Name = "latency timer" }.Start();
    }

    public Task WaitAsync()
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _pending.Add((TimeProvider.System.GetTimestamp(), done));
        return done.Task;
    }

    public void Dispose() => _pending.CompleteAdding();

    [DllImport("libc", EntryPoint = "usleep")]
    private static extern int Sleep(uint microseconds);

    private void Run()
    {
        foreach (var (started, done) in _pending.GetConsumingEnumerable())
        {
            while (_length - TimeProvider.System.GetElapsedTime(started) is { Ticks: > 0 } left)
            {
                _ = Sleep((uint)left.TotalMicroseconds + 1);
            }

            done.SetResult();
        }
    }
}
