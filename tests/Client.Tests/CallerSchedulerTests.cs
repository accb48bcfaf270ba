using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests;

public sealed class CallerSchedulerTests
{
    private static readonly AsyncLocal<string> Flow = new();

    private readonly SimClock _clock = new();
    private readonly LogLines _log = new(LogLevel.Warning);
    private readonly MessageLoop _loop = new();
    private int _runs;

    [Fact]
    public async Task Callback_OnALoopThatRunsInTime_StartsThereWithTheCallersFlow()
    {
        Flow.Value = "caller";
        var run = _loop.Handle(NewScheduler).RunAsync(
            static () => Task.FromResult((SynchronizationContext.Current, Flow.Value)));
        Flow.Value = "loop";
        _clock.Advance(CallerScheduler.Patience - TimeSpan.FromTicks(1));

        _loop.Pump();

        Assert.Equal((_loop, "caller"), await run.Soon());
        Assert.Empty(_log.All);
    }

    [Fact]
    public async Task Callbacks_OfAStalledLoop_RunOnceOnThePool_UntilTheLoopRunsAgain()
    {
        var caller = _loop.Handle(NewScheduler);
        var first = caller.RunAsync(IsOnLoopAsync);
        _clock.Advance(CallerScheduler.Patience);
        Assert.False(await first.Soon());
        Assert.False(await caller.RunAsync(IsOnLoopAsync).Soon());

        _loop.Pump();
        var third = caller.RunAsync(IsOnLoopAsync);
        _loop.Pump();

        Assert.True(await third.Soon());
        Assert.Equal(3, _runs);
        Assert.Contains(nameof(MessageLoop), Assert.Single(_log.All), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Callback_EachTimeItsLoopStalls_RunsOnThePoolAfterThreeSeconds()
    {
        var caller = _loop.Handle(NewScheduler);
        for (var round = 0; round < 2; round++)
        {
            var run = caller.RunAsync(IsOnLoopAsync);

            await _clock.AssertEndsAfterAsync(3, () => run.IsCompleted);

            Assert.False(await run);
            _loop.Pump();
        }
    }

    [Fact]
    public async Task Callback_OfALoopThatRefusesIt_RunsOnThePoolAtOnce()
    {
        _loop.IsClosed = true;

        Assert.False(await _loop.Handle(NewScheduler).RunAsync(IsOnLoopAsync).Soon());
        Assert.Single(_log.All);
    }

    [Fact]
    public async Task Callback_OfABusyTaskScheduler_StaysThereWithAWarning()
    {
        var scheduler = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
        var factory = new TaskFactory(scheduler);
        var caller = await factory.StartNew(NewScheduler, default, default, scheduler);
        using var gate = new ManualResetEventSlim();
        var busy = factory.StartNew(gate.Wait, default, default, scheduler);

        var run = caller.RunAsync(static () => Task.FromResult(TaskScheduler.Current));
        _clock.Advance(CallerScheduler.Patience);
        await Poll.UntilAsync(() => !_log.All.IsEmpty, "the warning", TimeSpan.FromMinutes(1));
        gate.Set();

        Assert.Same(scheduler, await run.Soon());
        Assert.Contains("Task.Run", Assert.Single(_log.All), StringComparison.Ordinal);
        await busy;
    }

    private CallerScheduler NewScheduler() => new(_log, _clock);

    private Task<bool> IsOnLoopAsync()
    {
        Interlocked.Increment(ref _runs);
        return Task.FromResult(SynchronizationContext.Current == _loop);
    }
}
