using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>An application registers its own time provider in production.</summary>
[CollectionDefinition(nameof(OwnTimeProviderTests), DisableParallelization = true)]
[Collection(nameof(OwnTimeProviderTests))]
public sealed class OwnTimeProviderTests
{
    [Fact]
    public void Backlog_WithAnyRunningClock_IsDetected()
    {
        TimeProvider[] clocks = [TimeProvider.System, new UtcClock(), new ShiftedClock(), new SimClock()];
        var probes = Array.ConvertAll(clocks, ThreadPoolBacklog.CreateBacklogCheck);
        var gate = new ManualResetEventSlim();
        for (var item = 0; item < 10_000; item++)
        {
            ThreadPool.QueueUserWorkItem(_ => gate.Wait());
        }

        var results = Array.ConvertAll(probes, static probe => probe());
        gate.Set();

        Assert.Equal([true, true, true, false], results);
    }

    [Fact]
    public async Task Deadline_WithTheSystemsTimers_DoesNotNeedTheThreadPool()
    {
        var isOnPool = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var timer = new DeadlineTimer<Owner>(
            new UtcClock(), (_, _) => isOnPool.SetResult(Thread.CurrentThread.IsThreadPoolThread), static _ => { });

        timer.Set(new Owner(), TimeSpan.Zero);

        Assert.False(await isOnPool.Task.Soon());
    }

    private sealed class UtcClock : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;
    }

    private sealed class ShiftedClock : TimeProvider
    {
        public override long GetTimestamp() => base.GetTimestamp() + TimestampFrequency;
    }

    private sealed class Owner : IDeadlineOwner
    {
        public int DeadlinePlace { get; set; }
    }
}
