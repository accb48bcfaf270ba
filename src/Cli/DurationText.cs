using System.Globalization;

namespace LockActors.Cli;

/// <summary>Parses and formats durations such as 500ms, 5s, 2m, 1.5h, or seconds without a unit.</summary>
internal static class DurationText
{
    private static readonly (string Unit, TimeSpan Length)[] Units =
    [
        ("ms", TimeSpan.FromMilliseconds(1)),
        ("s", TimeSpan.FromSeconds(1)),
        ("m", TimeSpan.FromMinutes(1)),
        ("h", TimeSpan.FromHours(1)),
    ];

    /// <summary>The end of a message that says for how much longer a command retries.</summary>
    public static string Retrying(TimeSpan left) => left > TimeSpan.Zero ? $"retrying for {Show(left)}" : "retrying";

    /// <summary>Returns the remaining wait. Only whole seconds are subtracted, because messages show the value and a
    /// refused connection takes almost no time.</summary>
    public static TimeSpan LeftOf(TimeSpan wait, TimeSpan elapsed) =>
        wait - TimeSpan.FromSeconds(Math.Floor(elapsed.TotalSeconds));

    /// <summary>Parses a duration that is not negative, saturating at TimeSpan.MaxValue.</summary>
    public static bool TryParse(string text, out TimeSpan duration)
    {
        var parsed = LockActors.DurationText.Parse(text, DurationForms.BareSeconds);
        duration = parsed ?? default;
        return parsed >= TimeSpan.Zero;
    }

    /// <summary>Formats a duration for display, in its two largest units.</summary>
    public static string Show(TimeSpan duration) => duration switch
    {
        { TotalHours: >= 1 } => string.Create(
            CultureInfo.InvariantCulture, $"{(int)duration.TotalHours}h{duration.Minutes:00}m"),
        { TotalMinutes: >= 1 } => string.Create(
            CultureInfo.InvariantCulture, $"{(int)duration.TotalMinutes}m{duration.Seconds:00}s"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{duration.TotalSeconds:0.0}s"),
    };

    /// <summary>Formats a duration as an option value, in the largest unit that makes it a whole number.</summary>
    public static string Write(TimeSpan duration)
    {
        var (unit, length) = Units.Last(known => duration.Ticks % known.Length.Ticks == 0);
        return string.Create(CultureInfo.InvariantCulture, $"{duration.Ticks / length.Ticks}{unit}");
    }
}
