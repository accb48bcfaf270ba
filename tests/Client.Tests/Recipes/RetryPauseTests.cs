using LockActors.Hosting;
using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>The pause before an election or a background service tries again, over two rounds.</summary>
public sealed class RetryPauseTests : HandleTestBase
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private int _attempts;

    [Theory]
    [InlineData(LockOutcome.Busy)]
    [InlineData(LockOutcome.Unavailable)]
    [InlineData(LockOutcome.Granted)]
    public async Task Election_EachTimeItIsRefusedOrItsWorkFails_TriesAgainAfterTheRetryPause(LockOutcome outcome)
    {
        Service.OnAcquire = (request, _) =>
        {
            Interlocked.Increment(ref _attempts);
            return new(outcome == LockOutcome.Granted ? Service.Granted(request) : new AcquireReply(outcome));
        };
        var options = new ElectionOptions
        {
            Acquire = new() { Wait = TimeSpan.Zero, Ttl = TimeSpan.FromMinutes(10) },
            RetryPause = TimeSpan.FromSeconds(7),
        };

        // The work must not wait for the test's synchronization context.
        await using var election = await Task.Run(() => Client.ElectLeaderAsync(
            Some.Key, static (_, _) => Task.FromException(new IOException()), options: options).AsTask());

        await AssertPausesAsync(Clock, seconds: 7);
    }

    [Fact]
    public async Task Service_EachTimeItGetsNoAnswer_TriesAgainAfterASecond()
    {
        var time = new SimClock();
        Service.OnAcquire = (_, _) =>
        {
            Interlocked.Increment(ref _attempts);
            throw new LockUnavailableException(Some.Key);
        };
        using var worker = new StaleWorker(Client, time, static () => { });
        await worker.StartAsync(default);

        // The other timer logs the wait.
        await Poll.UntilAsync(() => time.ArmedTimers == 2, "the pause", Patience);

        await AssertPausesAsync(time, seconds: 1);
        await worker.StopAsync(default).Soon();
    }

    [Fact]
    public async Task Service_EachTimeItsFenceIsRefused_RunsAgainAfterASecond()
    {
        var time = new SimClock();
        using var worker = new StaleWorker(Client, time, () => Interlocked.Increment(ref _attempts));
        await worker.StartAsync(default);

        // A run begins after the timer that logs the wait is disposed.
        await Poll.UntilAsync(() => Volatile.Read(ref _attempts) > 0, "the first run", Patience);

        await AssertPausesAsync(time, seconds: 1);
        await worker.StopAsync(default).Soon();
    }

    private async Task AssertPausesAsync(SimClock clock, int seconds)
    {
        var pause = TimeSpan.FromSeconds(seconds);
        foreach (var attempts in Enumerable.Range(1, 2))
        {
            await Poll.UntilAsync(
                () => clock.IsTimerDueWithin(pause) && !clock.IsTimerDueWithin(pause - TimeSpan.FromTicks(1)),
                "the pause",
                Patience);
            await clock.AssertEndsAfterAsync(seconds, () => Volatile.Read(ref _attempts) > attempts);
        }
    }

    private sealed class StaleWorker(ILockClient client, TimeProvider time, Action onRun)
        : LockBackgroundService(client, Some.Key, time: time)
    {
        protected override Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken)
        {
            onRun();
            throw new LockLostException(Some.Key, EndReason.None);
        }
    }
}
