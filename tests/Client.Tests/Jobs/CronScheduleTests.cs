using Cronos;
using LockActors.Jobs;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Jobs;

/// <summary>Cron expressions through each change of the offset in 2026, in every zone of this system.</summary>
public sealed class CronScheduleTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <summary>Each zone with the start of a day in which its offset changes.</summary>
    private static readonly (TimeZoneInfo Zone, DateTimeOffset Day)[] Changes =
    [
        .. from zone in TimeZoneInfo.GetSystemTimeZones()
           from number in Enumerable.Range(0, 365)
           let day = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero).AddDays(number)
           where zone.GetUtcOffset(day) != zone.GetUtcOffset(day + Day)
           select (zone, day),
    ];

    public static TheoryData<string> Expressions =>
    [
        "0 * * * *", "*/20 * * * *", "30 2 * * *", "30 1 * * *", "0 0 * * *", "15 1,2,3 * * *", "0 1-3 * * *",
        "10/25 1 * * *", "0,30 30 1 * * *", "@hourly", "@daily",
    ];

    [Theory]
    [MemberData(nameof(Expressions))]
    [Trait(TestLength.Name, TestLength.Medium)]
    public void Occurrences_InDublin_AreThoseOfLondon(string cron)
    {
        var london = Changes.Where(static change => change.Zone.Id == "Europe/London").ToList();
        var dublin = new CronSchedule(cron, TimeZoneInfo.FindSystemTimeZoneById("Europe/Dublin"));

        Assert.Equal(2, london.Count);
        Assert.All(london, change =>
            Assert.Equal(Around(change.Day, ByCronos(cron, change.Zone)), Around(change.Day, dublin.After)));
    }

    /// <summary>Instances of release 3357a895 ask Cronos, and must agree with later ones.</summary>
    [Theory]
    [MemberData(nameof(Expressions))]
    [Trait(TestLength.Name, TestLength.Medium)]
    public void Occurrences_WhereDaylightSavingTimeIsAheadOfStandardTime_AreThoseOfCronos(string cron)
    {
        var ordinary = Array.FindAll(Changes, static change =>
            change.Zone.BaseUtcOffset == Offsets(change).Min()
            && change.Zone.IsDaylightSavingTime(change.Day) == (Offsets(change)[0] > Offsets(change)[1])
            && change.Zone.IsDaylightSavingTime(change.Day + Day) == (Offsets(change)[1] > Offsets(change)[0]));

        Assert.True(ordinary.Length > Changes.Length * 0.9, $"Only {ordinary.Length} of {Changes.Length} changes.");
        Assert.All(ordinary, change => Assert.Equal(
            Around(change.Day, ByCronos(cron, change.Zone)),
            Around(change.Day, new CronSchedule(cron, change.Zone).After)));
    }

    [Theory]
    [InlineData("0 0 * * *")]
    [InlineData("30 1 * * *")]
    [InlineData("30 2 * * *")]
    [InlineData("30 23 * * *")]
    public void DailyJob_InEveryZone_IsDueOnceADay(string cron) => Assert.All(Changes, change =>
    {
        var due = Around(change.Day, new CronSchedule(cron, change.Zone).After);

        Assert.All(due.Zip(due.Skip(1)), static pair => Assert.InRange((pair.Second - pair.First).TotalHours, 22, 26));
        Assert.All(due, time => Assert.Equal(change.Zone.GetUtcOffset(time), time.Offset));
    });

    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public void QuarterHourlyJob_InEveryZone_HasNoGapAndNoRepeat() => Assert.All(Changes, static change =>
    {
        var due = Around(change.Day, new CronSchedule("*/15 * * * *", change.Zone).After);

        Assert.All(due.Zip(due.Skip(1)), static pair => Assert.Equal(15, (pair.Second - pair.First).TotalMinutes));
    });

    private static TimeSpan[] Offsets((TimeZoneInfo Zone, DateTimeOffset Day) change) =>
        [change.Zone.GetUtcOffset(change.Day), change.Zone.GetUtcOffset(change.Day + Day)];

    private static Func<DateTimeOffset, DateTimeOffset> ByCronos(string cron, TimeZoneInfo zone)
    {
        var format = cron.Split(' ').Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;
        var expression = CronExpression.Parse(cron, format);
        return after => expression.GetNextOccurrence(after, zone)!.Value;
    }

    /// <summary>The occurrences from a day before until a day after.</summary>
    private static List<DateTimeOffset> Around(DateTimeOffset day, Func<DateTimeOffset, DateTimeOffset> after)
    {
        List<DateTimeOffset> due = [after(day - Day)];
        while (due[^1] < day + (2 * Day))
        {
            due.Add(after(due[^1]));
            Assert.True(due[^1] > due[^2], $"{due[^2]:o} is followed by {due[^1]:o}.");
        }

        return due;
    }
}
