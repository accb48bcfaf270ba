using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace LockActors.Client.Tests.Jobs;

/// <summary>An occurrence runs, or a warning, the metric and the health check say that it did not.</summary>
public sealed class LostOccurrenceTests : JobTestBase
{
    private static readonly TimeSpan TenSeconds = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task Occurrence_WhileOneHostIsStopping_RunsInAnother()
    {
        await using var draining = await StartAsync();
        await using var healthy = await StartAsync();
        draining.Host.StopApplication();
        await draining.AsleepAsync(timers: 0);

        draining.Wake(Night);

        Assert.Equal("succeeded", await healthy.OutcomeAtAsync(Night));
        Assert.Empty(draining.Runs);
    }

    [Fact]
    public async Task Occurrence_ThatAHostClaimedAsItBeganToStop_RunsInAnother()
    {
        var draining = new JobInstance();
        var service = Interposed.Before(Service, (_, arguments) =>
        {
            if (arguments is [LockKey { Value: "job" }, LockRequest, _])
            {
                draining.Host.StopApplication();
            }

            return null;
        });
        await using var stops = await StartAsync(service, instance: draining);
        await using var healthy = await StartAsync();

        draining.Wake(Night);

        Assert.Equal("cancelled", await draining.OutcomeAsync());
        Assert.Equal("succeeded", await healthy.OutcomeAtAsync(Night));
        Assert.Empty(draining.Runs);
    }

    [Fact]
    public async Task Occurrence_JustBeforeTheFirstInstanceStarts_RunsOnce()
    {
        using var durable = NewDurableService();

        await using var first = await StartAsync(durable, now: Night.AddSeconds(13));
        Assert.Equal("succeeded", await first.OutcomeAsync());
        await using var second = await StartAsync(durable, now: Night.AddSeconds(14));
        Assert.Equal("elsewhere", await second.OutcomeAsync());

        Assert.Equal(Night, Assert.Single(first.Runs).DueAt);
        Assert.Empty(first.Log.All.Concat(second.Log.All));
    }

    [Theory]
    [InlineData(false, 13)]
    [InlineData(true, 301)]
    public async Task Occurrence_BeforeTheStart_IsLeftAloneIfItsClaimMayBeGone(bool isDurable, int seconds)
    {
        using var durable = NewDurableService();
        await using var one = await StartAsync(isDurable ? durable : Service, now: Night.AddSeconds(seconds));

        Assert.Equal("succeeded", await one.OutcomeAtAsync(Night.AddDays(1)));

        Assert.Equal(Night.AddDays(1), Assert.Single(one.Runs).DueAt);
        Assert.Empty(one.Log.All);
    }

    [Fact]
    public async Task Occurrence_DuringARunThatBeganLate_FollowsIt()
    {
        using var durable = NewDurableService();
        var gate = new TaskCompletionSource();
        var instance = new JobInstance { Work = _ => gate.Task };
        await using var one = await StartAsync(durable, TenSeconds, Night.AddSeconds(9), instance: instance);
        await one.UntilRunsAsync(1);
        await one.AtAsync(Night.AddSeconds(10), timers: 2);

        gate.SetResult();

        Assert.Equal(["succeeded", "succeeded"], [await one.OutcomeAsync(), await one.OutcomeAsync()]);
        Assert.Empty(one.Log.All);
    }

    [Fact]
    public async Task Schedule_WhenAClockThatWasAheadIsCorrected_GoesOn()
    {
        await using var one = await StartAsync(schedule: TimeSpan.FromMinutes(1), now: Night.AddHours(1));

        await one.AtAsync(Night.AddSeconds(30));

        Assert.Equal(Night.AddMinutes(1), (await one.HealthAsync()).Data["nextRun"]);
        Assert.Equal("succeeded", await one.OutcomeAtAsync(Night.AddMinutes(1)));
    }

    [Fact]
    public async Task Occurrence_ThatRanHereBeforeTheClockWasSetBack_IsNotRepeated()
    {
        await using var one = await StartAsync();
        Assert.Equal("succeeded", await one.OutcomeAtAsync(Night));
        await one.AtAsync(Night.AddHours(-1));
        Clock.Advance(3600);

        await one.AtAsync(Night);

        Assert.Equal("succeeded", await one.OutcomeAtAsync(Night.AddDays(1)));
        Assert.Equal([Night, Night.AddDays(1)], one.Runs.Select(static run => run.DueAt));
    }

    [Fact]
    public async Task Occurrences_ThatAPausedProcessPassed_AreReportedThoughTheLastRuns()
    {
        await using var one = await StartAsync(schedule: TenSeconds, now: Night.AddSeconds(-1));

        await one.AtAsync(Night.AddSeconds(30));

        Assert.Equal(["missed", "succeeded"], new[] { await one.OutcomeAsync(), await one.OutcomeAsync() }.Order());
        Assert.Contains("missed 3 occurrence", Assert.Single(one.Log.All), StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Degraded, (await one.HealthAsync()).Status);
    }

    [Fact]
    public async Task Occurrence_WhileTheHostIsStarting_RunsWhenItHasStarted()
    {
        await using var one = await StartAsync(instance: new() { IsHostSlow = true });
        var hasStarted = false;
        one.Work = _ => hasStarted ? Task.CompletedTask : throw new InvalidOperationException("It ran too soon.");
        one.Wake(Night);
        Assert.Equal(LockState.Free, (await Service.GetAsync("job@2026-01-01T02:00:00Z")).State);

        hasStarted = true;
        one.Host.NotifyStarted();

        Assert.Equal("succeeded", await one.OutcomeAsync());
    }

    [Fact]
    public async Task Occurrence_WhoseInstanceDies_IsReportedByAnother()
    {
        await StartDyingAsync();
        await using var other = await StartAsync();
        await other.AtAsync(Night);

        Assert.Equal("interrupted", await AdvanceToOutcomeAsync(other));

        Assert.Contains("was interrupted", Assert.Single(other.Log.All), StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Degraded, (await other.HealthAsync()).Status);
        Assert.Empty(other.Runs);
    }

    [Fact]
    public async Task Occurrence_WhoseLockExpiredDuringAPause_DoesNotBeginAndIsReported()
    {
        await using var one = await StartAsync(Interposed.Before(Service, (_, arguments) =>
            arguments is [LockKey { Value: "job" } key, LockRequest request, _]
                ? new ValueTask<AcquireReply>(PauseAfterAsync(key, request))
                : null));

        Assert.Equal("missed", await one.OutcomeAtAsync(Night));

        Assert.Empty(one.Runs);

        async Task<AcquireReply> PauseAfterAsync(LockKey key, LockRequest request)
        {
            var reply = await Service.AcquireAsync(key, request);
            Clock.Pause(TimeSpan.FromSeconds(31));
            return reply;
        }
    }

    /// <summary>Waiters of a lock that is held for 15 minutes raise the alert LockStuck.</summary>
    [Fact]
    public async Task Run_ThatTakesLong_IsFollowedWithoutAWaiter()
    {
        var gate = new TaskCompletionSource();
        await using var first = await StartAsync(instance: new() { Work = _ => gate.Task });
        await using var other = await StartAsync();
        await (await first.AtAsync(Night)).UntilRunsAsync(1);
        await other.AtAsync(Night);
        await UntilWaitingAsync();

        Clock.Advance(46);

        await other.AsleepAsync(timers: 2);
        Assert.All((await Service.ListAsync(new())).Locks, static one => Assert.Equal(0, one.WaiterCount));
        gate.SetResult();
        Assert.Equal("succeeded", await first.OutcomeAsync());
        Assert.Equal("elsewhere", await other.OutcomeAtAsync(Night.AddMinutes(20)));
        Assert.Empty(other.Log.All);
    }

    [Fact]
    public async Task Occurrence_AfterAnInstanceDiedInTheRunBefore_Runs()
    {
        await StartDyingAsync(TenSeconds);
        await using var other = await StartAsync(schedule: TenSeconds, now: Night.AddSeconds(1));

        Clock.Advance(10);

        Assert.Equal("succeeded", await other.OutcomeAtAsync(Night.AddSeconds(10)));
    }

    [Fact]
    public async Task Health_WhileTheLockServiceIsAway_IsDegradedBeforeAnythingIsDue()
    {
        await using var one = await StartAsync(Interposed.Before(Service, static (method, _) =>
            method == nameof(Service.GetAsync) ? throw new LockUnavailableException(default, "Redis is down") : null));

        var health = await one.HealthAsync();

        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("Redis is down", health.Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Occurrence_RightAfterTheHostHasStarted_RunsOnAFakeClock()
    {
        var instance = new JobInstance();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<TimeProvider>(Clock).AddSingleton(instance).AddSingleton<ILockClient>(First)
            .AddLockedJob<JobInstance.Job>("job", TenSeconds);
        using var host = builder.Build();
        await host.StartAsync();

        Clock.Advance(TenSeconds);

        await instance.UntilRunsAsync(1);
        await host.StopAsync();
    }
}
