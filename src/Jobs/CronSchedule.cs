using Cronos;

namespace LockActors.Jobs;

/// <summary>A cron expression in a time zone.</summary>
/// <remarks>Cronos only matches local times here, and this class maps them to instants. Cronos itself assumes that
/// daylight saving time is ahead of standard time, which is not so in Dublin.</remarks>
internal sealed class CronSchedule : JobSchedule
{
    /// <summary>Cronos parses lists by recursion. Lists of every possible value take about 550 characters.</summary>
    private const int MaxLength = 4096;

    private const int FieldsWithSeconds = 6;

    /// <summary>A bound on offset changes: no time zone changes its offset twice within this time, or by
    /// more.</summary>
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly CronExpression _expression;
    private readonly TimeZoneInfo _zone;

    /// <summary>Whether the expression names no fixed time of day, so that it is due in both passes of a repeated
    /// hour.</summary>
    private readonly bool _isInterval;

    public CronSchedule(string cron, TimeZoneInfo zone)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(cron);
        cron = cron.Trim();
        OptionRanges.Require(cron.Length, 1, MaxLength, "cron.Length");
        var fields = cron.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        _expression = Parse(cron, fields.Length);
        _zone = zone;
        _isInterval = fields is [.. var times, _, _, _]
            ? times.Any(static field => field.AsSpan().ContainsAny("*?-/"))
            : cron.ToUpperInvariant() is "@EVERY_SECOND" or "@EVERY_MINUTE" or "@HOURLY";
        if (fields is [.., var day, _, var weekday] && day[0] is not ('*' or '?') && weekday[0] is not ('*' or '?'))
        {
            DayFields = (day, weekday);
        }
    }

    /// <summary>The day-of-month and day-of-week fields, if the expression restricts both. Cronos then requires both to
    /// match, while crontab requires either.</summary>
    public (string OfMonth, string OfWeek)? DayFields { get; }

    public override DateTimeOffset After(DateTimeOffset moment)
    {
        var from = moment;
        var inclusive = false;
        while (true)
        {
            var offset = _zone.GetUtcOffset(from);
            if (_expression.GetNextOccurrence(from.UtcDateTime + offset, inclusive) is not { } local)
            {
                return DateTimeOffset.MaxValue;
            }

            var match = new DateTimeOffset(local.Ticks, offset);
            if (FirstChange(from, match) is { } change)
            {
                // An occurrence that the offset change skips is due at the change.
                if (local < change.DateTime)
                {
                    return change;
                }

                from = change;
                inclusive = true;
            }
            else if (_isInterval || !IsRepeated(match))
            {
                return match;
            }
            else
            {
                from = match;
                inclusive = false;
            }
        }
    }

    private static CronExpression Parse(string cron, int fields)
    {
        var expected = $"'{DisplayText.Name(cron)}' must be a cron expression of 5 fields, or 6 with seconds first.";
        if (fields == FieldsWithSeconds + 1)
        {
            throw new ArgumentException($"{expected} Remove the seventh field, Quartz's year.", nameof(cron));
        }

        try
        {
            var format = fields == FieldsWithSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard;
            var expression = CronExpression.Parse(cron, format);
            return expression.GetNextOccurrence(DateTime.UnixEpoch) is null
                ? throw new ArgumentException($"'{cron}' specifies a date that never occurs.", nameof(cron))
                : expression;
        }
        catch (Exception error) when (error is FormatException or MissingSeedException)
        {
            throw new ArgumentException($"{expected} {error.Message}", nameof(cron), error);
        }
    }

    /// <summary>Returns the first second in a range at which the zone's UTC offset changes, or null.</summary>
    private DateTimeOffset? FirstChange(DateTimeOffset after, DateTimeOffset until)
    {
        var offset = _zone.GetUtcOffset(after);
        var same = after.ToUnixTimeSeconds();
        var changed = same;
        while (HasOffset(changed))
        {
            if (changed == until.ToUnixTimeSeconds())
            {
                return null;
            }

            same = changed;
            changed = Math.Min(changed + (long)Day.TotalSeconds, until.ToUnixTimeSeconds());
        }

        while (changed - same > 1)
        {
            var middle = (same + changed) / 2;
            if (HasOffset(middle))
            {
                same = middle;
            }
            else
            {
                changed = middle;
            }
        }

        return TimeZoneInfo.ConvertTime(DateTimeOffset.FromUnixTimeSeconds(changed), _zone);

        bool HasOffset(long second) => _zone.GetUtcOffset(DateTimeOffset.FromUnixTimeSeconds(second)) == offset;
    }

    /// <summary>Whether this local time has already occurred once, before the clocks were set back.</summary>
    private bool IsRepeated(DateTimeOffset moment)
    {
        var earlier = _zone.GetUtcOffset(moment - Day);
        return earlier > moment.Offset && _zone.GetUtcOffset(moment - (earlier - moment.Offset)) == earlier;
    }
}
