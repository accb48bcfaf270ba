using System.Globalization;
using LockActors.Monitoring;

namespace LockActors.Cli;

/// <summary>Parses a point in the recent past.</summary>
internal static class TimeText
{
    public const string Forms = "how long ago (30m, at most 24h), a local time (15:00) or a date (2026-05-17T15:00Z)";

    private static readonly string[] Clocks = ["H:mm", "H:mm:ss"];
    private static readonly string[] Dates = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mmK"];

    /// <returns>Null if the text has none of the <see cref="Forms"/>. A time of day is its last occurrence.</returns>
    public static DateTimeOffset? Parse(string text, TimeProvider time)
    {
        var now = time.GetLocalNow();
        var culture = CultureInfo.InvariantCulture;

        // 15:00:00 is a time of day here.
        if (!text.Contains(':', StringComparison.Ordinal) && DurationText.TryParse(text, out var ago))
        {
            return ago >= TimeSpan.Zero && ago <= ContentionWindow.Retention ? now - ago : null;
        }

        if (TimeOnly.TryParseExact(text, Clocks, culture, DateTimeStyles.None, out var clock))
        {
            var local = now.DateTime - (TimeOnly.FromDateTime(now.DateTime) - clock);
            return new(local, time.LocalTimeZone.GetUtcOffset(local));
        }

        return DateTimeOffset.TryParseExact(text, Dates, culture, DateTimeStyles.None, out var date) ? date : null;
    }
}
