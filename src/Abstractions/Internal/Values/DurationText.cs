using System.Globalization;

namespace LockActors;

/// <summary>Parses the durations of settings, jobs and command lines: <c>500ms</c>, <c>10s</c>, <c>5m</c>, <c>2h</c>,
/// <c>1d</c>, <c>hh:mm:ss</c> or <c>d.hh:mm:ss</c>.</summary>
internal static class DurationText
{
    private static readonly CultureInfo Culture = CultureInfo.InvariantCulture;

    /// <summary>Returns null if the text has no accepted form. A number that is too large saturates.</summary>
    public static TimeSpan? Parse(string text, DurationForms forms)
    {
        if (text.Contains(':', StringComparison.Ordinal))
        {
            var isRead = forms.HasFlag(DurationForms.AnyTimeSpan)
                ? TimeSpan.TryParse(text, Culture, out var time)
                : TimeSpan.TryParseExact(text, "c", Culture, out time) && text.AsSpan().Count(':') == 2;
            return isRead ? time : null;
        }

        foreach (var (name, span) in OptionRanges.Units)
        {
            if (text.EndsWith(name, StringComparison.Ordinal))
            {
                return Times(text.AsSpan(0, text.Length - name.Length), span);
            }
        }

        return forms.HasFlag(DurationForms.BareSeconds) ? Times(text, TimeSpan.FromSeconds(1)) : null;
    }

    /// <summary>Parses a setting of a server or a silo, which refuses a number that saturates.</summary>
    public static TimeSpan? ParseSetting(string text) =>
        Parse(text, DurationForms.AnyTimeSpan) is { Ticks: > long.MinValue and < long.MaxValue } time ? time : null;

    /// <summary>Returns a warning if a setting looks like <c>hh:mm:ss</c>, but .NET reads its first number as days
    /// because it is above 23. Otherwise it returns null.</summary>
    /// <param name="name">The setting, with which the warning begins.</param>
    public static string? WarningFor(string name, string text) =>
        text.Split(':') is [var first, _, _] && int.TryParse(first, Culture, out var hours)
        && ParseSetting(text) is { Days: > 0 } time
            ? $"{name} is '{text}', which means {time.Days} days. Write {hours}h for hours, or {time.Days}d."
            : null;

    private static TimeSpan? Times(ReadOnlySpan<char> number, TimeSpan unit)
    {
        const NumberStyles Style = NumberStyles.AllowDecimalPoint | NumberStyles.AllowLeadingSign;
        return double.TryParse(number, Style, Culture, out var count) && !double.IsNaN(count)
            ? new TimeSpan(long.CreateSaturating(Math.Round(count * unit.Ticks)))
            : null;
    }
}
