using System.Collections.ObjectModel;
using System.Text;
using LockActors.Jobs;
using LockActors.TestKit;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests.Jobs;

/// <summary>How jobs are added, named and configured. The clock shows the first moment of 2026.</summary>
public sealed class JobSetupTests : JobTestBase, IDisposable
{
    private readonly LogLines _log = new(LogLevel.Information);

    [Fact]
    public void Options_BoundFromSettings_HaveTheirTimeZone()
    {
        var options = Section("""{ "TimeZone": "Europe/Berlin", "Name": "n" }""").Get<LockedJobOptions>()!;

        Assert.Equal("Europe/Berlin", options.TimeZone.Id);
        Assert.Same(TimeZoneInfo.Utc, Section("""{ "Name": "n" }""").Get<LockedJobOptions>()!.TimeZone);
        var error = Assert.ThrowsAny<Exception>(() => Section("""{ "TimeZone": "Mars" }""").Get<LockedJobOptions>());
        Assert.Contains("TimeZone is 'Mars'", error.GetBaseException().Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "Schedule": "30 2 * * *\n", "timeZone": "Europe/Berlin" }""", "2026-01-01 01:30:00Z")]
    [InlineData("""{ "Schedule": "00:05:00", "MisfireThreshold": "00:01:00", "Name": null }""", "00:05:00Z")]
    [InlineData("""{ "Schedule": "5m", "MisfireThreshold": "60s" }""", "00:05:00Z")]
    [InlineData("""{ "Schedule": "@daily", "Enabled": false }""", "is disabled")]
    public Task Job_FromASection_HasItsSchedule(string json, string logged) =>
        StartAsync(services => services.AddLockedJob<JobInstance.Job>("job", Section(json)), logged);

    [Theory]
    [InlineData("""{ "Name": "n" }""", "Job:Schedule is missing")]
    [InlineData("""{ "Schedule": "0 25 * * *" }""", "Job:Schedule: '0 25 * * *' must be")]
    [InlineData("""{ "Schedule": "05:00" }""", "Job:Schedule: '05:00' must be a time such as 5m or 00:05:00")]
    [InlineData("""{ "Schedule": "24:00:00" }""", "Job:Schedule: '24:00:00' must be a time")]
    [InlineData("""{ "Schedule": "@daily", "TimeZone": "Mars" }""", "Job:TimeZone: TimeZone is 'Mars'")]
    [InlineData("""{ "Schedule": "@daily", "Enabled": "no" }""", "Job:Enabled: 'no' must be true or false")]
    [InlineData("""{ "Schedule": "@daily", "MinHold": "60" }""", "Job:MinHold: '60' must be a time")]
    [InlineData("""{ "Schedule": "@daily", "Zone": "UTC" }""", "Job:Zone is not a job setting")]
    public void Job_FromAWrongSection_NamesTheSetting(string json, string expected)
    {
        var error = Assert.ThrowsAny<ArgumentException>(
            () => new ServiceCollection().AddLockedJob<JobInstance.Job>("job", Section(json)));

        Assert.StartsWith(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task Cron_WithBothDayFields_WarnsOfTheOtherReading() => StartAsync(
        static services => services.AddLockedJob<JobInstance.Job>("job", "30 4 1,15 * 5"),
        "both the day of the month (1,15) and the day of the week (5). crontab would run it on days that match either");

    [Fact]
    public Task Name_WithControlCharacters_IsEscapedInTheLog() => StartAsync(
        static services => services.AddLockedJob<JobInstance.Job>("job", "@daily", new() { Name = "a\n\e[2Jb" }),
        @"Job a\u000A\u001B[2Jb is first due");

    [Fact]
    public async Task Jobs_OfOneClass_HaveDifferentNames()
    {
        await using var services = Services(static services => services
            .AddLockedJob<JobInstance.Job>("east", "@daily").AddLockedJob<JobInstance.Job>("west", "@daily"));

        var health = await services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.Equal(["job-Job", "job-Job:west"], health.Entries.Keys.Order());
    }

    /// <summary>Counts reads of the registrations, so that it needs no stopwatch.</summary>
    [Fact]
    public void Add_OfAFurtherJob_ReadsNoMoreThanForTheSecond()
    {
        var services = new CountingServices();

        var reads = Enumerable.Range(0, 100).Select(number =>
        {
            services.Reads = 0;
            services.AddLockedJob<JobInstance.Job>($"job/{number}", "@daily", new() { Name = $"{number}" });
            return services.Reads;
        }).ToList();

        Assert.InRange(reads[^1], 1, reads[1]);
    }

    void IDisposable.Dispose()
    {
        _log.Dispose();
        Dispose();
    }

    private static IConfiguration Section(string json) => new ConfigurationBuilder()
        .AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes($$"""{ "Job": {{json}} }"""))).Build().GetSection("Job");

    private ServiceProvider Services(Action<IServiceCollection> add)
    {
        var services = new ServiceCollection().AddLogging(logging => logging.AddProvider(_log))
            .AddSingleton<TimeProvider>(Clock).AddSingleton<ILockClient>(First);
        add(services);
        return services.BuildServiceProvider();
    }

    private async Task StartAsync(Action<IServiceCollection> add, string logged)
    {
        await using var services = Services(add);
        var job = services.GetServices<IHostedService>().OfType<BackgroundService>().Single();
        await job.StartAsync(default);
        await Poll.UntilAsync(
            () => _log.All.Any(line => line.Contains(logged, StringComparison.Ordinal)),
            $"'{logged}' in the log",
            TimeSpan.FromMinutes(1));
        await job.StopAsync(default);
    }

    private sealed class CountingServices : Collection<ServiceDescriptor>, IServiceCollection
    {
        public int Reads { get; set; }

        ServiceDescriptor IList<ServiceDescriptor>.this[int index]
        {
            get => Read(this[index]);
            set => this[index] = value;
        }

        IEnumerator<ServiceDescriptor> IEnumerable<ServiceDescriptor>.GetEnumerator() =>
            Items.Select(Read).GetEnumerator();

        private ServiceDescriptor Read(ServiceDescriptor service)
        {
            Reads++;
            return service;
        }
    }
}
