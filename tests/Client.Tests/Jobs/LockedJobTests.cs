using System.Globalization;
using LockActors.Actors;
using LockActors.Jobs;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Client.Tests.Jobs;

public sealed class LockedJobTests : JobTestBase
{
    [Fact]
    public async Task Job_WhereClocksDifferByMoreThanItsInterval_RunsOnceAtEachTime()
    {
        await using var ahead = await StartAsync(schedule: TimeSpan.FromSeconds(5), now: Night.AddSeconds(-4.3));
        await using var behind = await StartAsync(schedule: TimeSpan.FromSeconds(5), now: Night.AddSeconds(-1));

        Assert.Equal("succeeded", await ahead.OutcomeAtAsync(Night));
        Assert.Equal("succeeded", await ahead.OutcomeAtAsync(Night.AddSeconds(5)));
        Clock.Advance(14);

        Assert.Equal("elsewhere", await behind.OutcomeAtAsync(Night));
        Assert.Equal("elsewhere", await behind.OutcomeAtAsync(Night.AddSeconds(5)));
        Assert.Equal("succeeded", await behind.OutcomeAtAsync(Night.AddSeconds(10)));
        Assert.Equal([Night, Night.AddSeconds(5)], ahead.Runs.Select(static run => run.DueAt));
        Assert.True(behind.Runs.Single().Handle.Token.Value > ahead.Runs.Last().Handle.Token.Value);
    }

    [Theory]
    [InlineData(false, 60, "succeeded")]
    [InlineData(true, 60, "elsewhere")]
    [InlineData(true, 700, "missed")]
    public async Task Job_AfterAnOutage_RunsUnlessAnotherMayHave(bool otherRuns, int seconds, string outcome)
    {
        var isAway = true;
        await using var other = await StartAsync();
        await using var late = await StartAsync(Interposed.Before(Service, (method, _) =>
            isAway && method == nameof(Service.AcquireAsync) ? Unanswered() : null));
        await late.AtAsync(Night, timers: 2);
        await late.AtAsync(Night.AddSeconds(1), timers: 2);
        Assert.Contains("retrying", Assert.Single(late.Log.All), StringComparison.Ordinal);
        if (otherRuns)
        {
            await other.OutcomeAtAsync(Night);
        }

        Clock.Advance(seconds);
        isAway = false;

        Assert.Equal(outcome, await late.OutcomeAtAsync(Night.AddSeconds(seconds)));
        Assert.Equal(1, late.Runs.Count + other.Runs.Count);
        Assert.Equal("succeeded", await late.OutcomeAtAsync(Night.AddDays(1)));
    }

    [Fact]
    public async Task Job_WhoseGrantGotLostOnItsWay_Runs()
    {
        var loses = false;
        await using var one = await StartAsync(Interposed.Before(Service, (_, arguments) =>
            loses && arguments is [LockKey key, LockRequest request, _]
                && Service.AcquireAsync(key, request).AsTask().IsCompleted ? Unanswered() : null));
        loses = true;
        await one.AtAsync(Night, timers: 2);
        loses = false;

        Assert.Single(one.Log.All);
        Assert.Equal("succeeded", await one.OutcomeAtAsync(Night.AddSeconds(1)));
    }

    [Fact]
    public async Task Stop_DuringARun_CancelsItAndFreesTheLock_ButNotItsTime()
    {
        await using var behind = await StartAsync();
        var first = await StartAsync();
        first.Work = Hang;
        await first.AtAsync(Night);
        await first.UntilRunsAsync(1);
        Assert.Equal(LockState.Held, (await Service.GetAsync("job")).State);

        await first.DisposeAsync();

        Assert.Equal("cancelled", await first.OutcomeAsync());
        Assert.Equal(LockState.Free, (await Service.GetAsync("job")).State);
        Clock.Advance(290);
        Assert.Equal("interrupted", await behind.OutcomeAtAsync(Night));
    }

    [Fact]
    public async Task Job_ThatStillRuns_IsSkippedEverywhere_UntilItsLockIsLost()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(now: Night.AddHours(1));
        first.Work = Hang;
        await first.AtAsync(Night);
        await first.UntilRunsAsync(1);

        Assert.Equal("skipped", await first.OutcomeAtAsync(Night.AddDays(1)));
        Assert.Equal("skipped", await second.OutcomeAtAsync(Night.AddDays(1)));
        Assert.Contains("is skipped", Assert.Single(second.Log.All), StringComparison.Ordinal);

        await Service.RevokeAsync("job");
        Clock.Advance(31);
        Assert.Equal("lost", await first.OutcomeAsync());
    }

    [Fact]
    public async Task Job_ThatThrows_IsLoggedAndDegraded_AndComesAgain()
    {
        await using var one = await StartAsync();
        one.Work = static _ => throw new OperationCanceledException("no paper");

        Assert.Equal("failed", await one.OutcomeAtAsync(Night));
        Assert.Contains("no paper", Assert.Single(one.Log.All), StringComparison.Ordinal);
        var health = await one.HealthAsync();
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Equal([Night, Night.AddDays(1)], new[] { health.Data["lastRun"], health.Data["nextRun"] });

        one.Work = static _ => Task.CompletedTask;
        Assert.Equal("succeeded", await one.OutcomeAtAsync(Night.AddDays(1)));
        Assert.Equal(HealthStatus.Healthy, (await one.HealthAsync()).Status);
    }

    [Fact]
    public async Task MinHold_AboveMaxTtl_IsShortenedByDefault_AndOtherwiseRefusedAtTheStart()
    {
        var limits = new LockLimits { MaxTtl = TimeSpan.FromMinutes(1) };
        using var service = new LocalLockService(new LocalLockOptions { Limits = limits }, time: Clock);
        await using var usual = await StartAsync(service);
        await using var late = await StartAsync(service);
        await using var asked = await StartAsync(service, options: new() { MinHold = TimeSpan.FromMinutes(2) });

        Assert.Contains("MinHold exceeds", (await asked.HealthAsync()).Description, StringComparison.Ordinal);
        Assert.Equal("missed", await asked.OutcomeAtAsync(Night));
        Assert.Equal("succeeded", await usual.OutcomeAtAsync(Night));
        Clock.Advance(61);
        Assert.Equal("missed", await late.OutcomeAtAsync(Night.AddSeconds(61)));
    }

    [Theory]
    [InlineData("2026-03-29T03:00+02:00", "2026-03-30T02:30+02:00")]
    [InlineData("2026-10-25T02:30+02:00", "2026-10-26T02:30+01:00")]
    public async Task Job_WhenDaylightSavingBeginsOrEnds_RunsOnce(string day, string next)
    {
        var due = DateTimeOffset.Parse(day, CultureInfo.InvariantCulture);
        var berlin = new LockedJobOptions { TimeZone = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin") };
        await using var one = await StartAsync(schedule: "30 2 * * *", now: due.AddHours(-5), options: berlin);

        Assert.Equal("succeeded", await one.OutcomeAtAsync(due));

        Assert.True(due.EqualsExact(one.Runs.Single().DueAt));
        var planned = (await one.HealthAsync()).Data["nextRun"];
        Assert.Equal(DateTimeOffset.Parse(next, CultureInfo.InvariantCulture), planned);
    }

    [Fact]
    public void AddLockedJob_WithAWrongValue_NamesIt()
    {
        var services = new ServiceCollection();
        Refused("5 fields", () => services.AddLockedJob<JobInstance.Job>("k", "0 25 * * *"));
        Refused("never occurs", () => services.AddLockedJob<JobInstance.Job>("k", "0 0 30 2 *"));
        Refused("1s to 366d", () => services.AddLockedJob<JobInstance.Job>("k", TimeSpan.Zero));
        Refused("whole seconds", () => services.AddLockedJob<JobInstance.Job>("k", TimeSpan.FromSeconds(1.5)));
        Refused("1 to 491", () => services.AddLockedJob<JobInstance.Job>(new string('k', 492), "@daily"));
        Refused("MinHold", () => services.AddLockedJob<JobInstance.Job>("k", "@daily", new() { MinHold = new(1) }));
        services.AddLockedJob<JobInstance.Job>("k", "*/5 * * * * *");
        Refused("key 'k' was added already", () => services.AddLockedJob<JobInstance.Job>("k", "@daily"));
        Refused(
            "key 'other' cannot have the name",
            () => services.AddLockedJob<JobInstance.Job>("other", "@daily", new() { Name = "job" }));
        Refused("year", () => services.AddLockedJob<JobInstance.Job>("y", "0 0 12 * * ? 2027"));
        Refused("4096", () => services.AddLockedJob<JobInstance.Job>("l", $"{new string('1', 1 << 20)} * * * *"));
        var hour = new LockedJobOptions { MisfireThreshold = TimeSpan.FromHours(1) };
        Refused(
            "MisfireThreshold",
            () => services.AddLockedJob<JobInstance.Job>("m", "@daily", hour with { MisfireThreshold = new(1) }));
        Refused(
            "MinHold is 1h; it must be 2h",
            () => services.AddLockedJob<JobInstance.Job>("m", "@daily", hour with { MinHold = hour.MisfireThreshold }));

        static void Refused(string expected, Action add) =>
            Assert.Contains(expected, Assert.ThrowsAny<ArgumentException>(add).Message, StringComparison.Ordinal);
    }
}
