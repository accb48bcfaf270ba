using System.Globalization;

namespace LockActors;

/// <summary>Validates that options are within their ranges.</summary>
internal static class OptionRanges
{
    public static readonly (string Name, TimeSpan Span)[] Units =
    [
        ("ms", TimeSpan.FromMilliseconds(1)), ("s", TimeSpan.FromSeconds(1)), ("m", TimeSpan.FromMinutes(1)),
        ("h", TimeSpan.FromHours(1)), ("d", TimeSpan.FromDays(1)),
    ];

    /// <exception cref="ArgumentOutOfRangeException">The value is out of range; the message states the value and the
    /// range.</exception>
    public static void Require<T>(T value, T lowest, T highest, string name)
        where T : IComparable<T>
    {
        if (ProblemOf(value, lowest, highest, name) is { } problem)
        {
            throw new ArgumentOutOfRangeException(name, problem);
        }
    }

    /// <summary>Returns an error message if the value is out of range; otherwise null.</summary>
    public static string? ProblemOf<T>(T value, T lowest, T highest, string name)
        where T : IComparable<T> =>
        value.CompareTo(lowest) < 0 || value.CompareTo(highest) > 0
            ? $"{name} is {Show(value)}; it must be {Show(lowest)} to {Show(highest)}."
            : null;

    /// <summary>Formats a duration in the largest unit that divides it, such as <c>500ms</c> or <c>10m</c>.</summary>
    public static string Show(TimeSpan time)
    {
        var (name, span) = Units.LastOrDefault(
            unit => Math.Abs(time / unit.Span) >= 1 && time.Ticks % unit.Span.Ticks == 0, Units[1]);
        return string.Create(CultureInfo.InvariantCulture, $"{time / span:0.#######}{name}");
    }

    private static string Show<T>(T value) => value is TimeSpan time ? Show(time) : $"{value}";
}
