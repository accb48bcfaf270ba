using Cronos;

namespace LockActors.Jobs;

/// <summary>The times of a job. They do not depend on when an instance started, so all instances agree.</summary>
internal sealed class JobSchedule(Func<DateTimeOffset, DateTimeOffset?> next)
{
    private const int FieldsWithSeconds = 6;

    public static JobSchedule Of(string cron, TimeZoneInfo zone)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(cron);
        var hasSeconds = cron.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries).Length == FieldsWithSeconds;
        try
        {
            var expression = CronExpression.Parse(cron, hasSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard);
            return expression.GetNextOccurrence(DateTime.UnixEpoch) is null
                ? throw new ArgumentException($"'{cron}' names a day that no year has.", nameof(cron))
                : new(after => expression.GetNextOccurrence(after, zone));
        }
        catch (Exception error) when (error is FormatException or MissingSeedException)
        {
            throw new ArgumentException(
                $"'{cron}' must be a cron expression of 5 fields, or 6 with seconds first. {error.Message}",
                nameof(cron),
                error);
        }
    }

    public static JobSchedule Of(TimeSpan interval, TimeZoneInfo zone)
    {
        Ranges.Require(interval, TimeSpan.FromSeconds(1), TimeSpan.FromDays(366), nameof(interval));
        if (interval.Ticks % TimeSpan.TicksPerSecond != 0)
        {
            throw new ArgumentException(
                $"interval is {Ranges.Show(interval)}; it must be whole seconds.", nameof(interval));
        }

        return new(after => TimeZoneInfo.ConvertTime(
            after.AddTicks(interval.Ticks - ((after - DateTimeOffset.UnixEpoch).Ticks % interval.Ticks)), zone));
    }

    /// <summary>The first time after a moment.</summary>
    public DateTimeOffset After(DateTimeOffset moment) => next(moment) ?? DateTimeOffset.MaxValue;
}
