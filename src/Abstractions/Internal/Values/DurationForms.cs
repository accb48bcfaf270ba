namespace LockActors;

/// <summary>The ways to write a duration besides <c>10s</c> and <c>00:00:10</c>. Each is ambiguous, so each caller
/// names the ones that it accepts.</summary>
[Flags]
internal enum DurationForms
{
    Unambiguous = 0,

    /// <summary>A number without a unit, as seconds. .NET reads it as days.</summary>
    BareSeconds = 1,

    /// <summary>Every other text with a colon that .NET reads, such as <c>05:00</c> for 5 hours, and <c>24:00:00</c>
    /// for 24 days.</summary>
    AnyTimeSpan = 2,
}
