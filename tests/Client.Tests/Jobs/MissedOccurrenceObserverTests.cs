using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Jobs;

/// <summary>Runs that began before an instance started, or before the occurrence that it is working on.</summary>
public sealed class MissedOccurrenceObserverTests : JobTestBase
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_ThatALateStarterFindsUnderWay_IsReportedOnlyIfItDoesNotEnd(bool ends)
    {
        using var durable = NewDurableService();
        using var runner = new LockClient(durable, time: Clock);
        var turn = await runner.AcquireAsync("job@20260101T020000/turn");
        await using var late = await StartAsync(durable, now: Night.AddMinutes(20), instance: new() { Timers = 2 });
        await late.AtAsync(Night.AddMinutes(21), timers: 2);
        await using var done = ends ? await runner.AcquireAsync("job@20260101T020000/done") : null;

        await turn.DisposeAsync();

        Assert.Equal(ends ? "elsewhere" : "interrupted", await late.OutcomeAtAsync(Night.AddMinutes(22)));
        Assert.Equal(ends ? 0 : 1, late.Log.All.Count);
    }

    [Fact]
    public async Task Run_ThatAShutdownCancelled_IsReportedByAStartAfterTheMisfireThreshold()
    {
        using var durable = NewDurableService();
        var first = await StartAsync(durable, instance: new() { Work = Hang });
        await (await first.AtAsync(Night)).UntilRunsAsync(1);
        await first.DisposeAsync();

        await using var late = await StartAsync(durable, now: Night.AddMinutes(6));

        Assert.Equal("interrupted", await late.OutcomeAsync());
        Assert.Empty(late.Runs);
    }

    /// <summary>Its fencing token would be higher than that of the newer run.</summary>
    [Fact]
    public async Task Occurrence_ThatALaterOneHasOvertaken_DoesNotRun()
    {
        var gate = new TaskCompletionSource();
        var every = TimeSpan.FromSeconds(2);
        await using var fast = await StartAsync(schedule: every, now: Night.AddSeconds(1));
        await using var slow = await StartAsync(Delaying(Service, gate.Task), every, Night.AddSeconds(-1));
        await slow.AtAsync(Night);
        Assert.Equal("succeeded", await fast.OutcomeAtAsync(Night.AddSeconds(2)));
        slow.SetClock(Night.AddSeconds(2.5));

        gate.SetResult();

        Assert.Equal("missed", await slow.OutcomeAsync());
        Assert.Contains("later occurrence", Assert.Single(slow.Log.All), StringComparison.Ordinal);
    }

    /// <summary>The claim of an instance whose clock is ahead by the tolerated skew may have expired by then.</summary>
    [Theory]
    [InlineData(299, "succeeded")]
    [InlineData(301, "missed")]
    public async Task Occurrence_WhoseClaimIsGrantedLate_RunsOnlyWithinHalfOfItsHold(int seconds, string outcome)
    {
        var gate = new TaskCompletionSource();
        await using var slow = await StartAsync(Delaying(Service, gate.Task, "job@2026-01-01T02:00:00Z"));
        await slow.AtAsync(Night);
        slow.SetClock(Night.AddSeconds(seconds));

        gate.SetResult();

        Assert.Equal(outcome, await slow.OutcomeAsync());
    }

    private static ILockService Delaying(LocalLockService service, Task gate, string delayed = "job") =>
        Interposed.Before(
            service,
            (_, arguments) => arguments is [LockKey key, LockRequest request, _] && key.Value == delayed
                ? new ValueTask<AcquireReply>(AcquireAfterAsync(service, gate, key, request))
                : null);

    private static async Task<AcquireReply> AcquireAfterAsync(
        LocalLockService service, Task gate, LockKey key, LockRequest request)
    {
        await gate;
        return await service.AcquireAsync(key, request);
    }
}
