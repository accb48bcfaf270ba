namespace LockActors.Silo.Settings;

/// <summary>The metrics settings.</summary>
internal sealed record MetricsSettings
{
    /// <summary>The key prefixes of locks that are intentionally held for a long time. Default: none.</summary>
    public IReadOnlyList<string> LongHeld { get; init; } = [];

    /// <summary>Whether the metrics of locks have the tag <c>lock.family</c>. Default: false.</summary>
    public bool TagWithKeyFamily { get; init; }

    /// <summary>The patterns that take precedence over derived key families. Default: none.</summary>
    public IReadOnlyList<string> KeyFamilies { get; init; } = [];
}
