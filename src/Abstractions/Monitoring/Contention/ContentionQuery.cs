namespace LockActors.Monitoring;

/// <summary>Chooses the period and the keys of a <see cref="LockContention"/>.</summary>
/// <remarks>The period is limited to the last 24 hours. It is widened to whole minutes if it begins within the last
/// hour, and otherwise to quarters of an hour.</remarks>
public sealed record ContentionQuery
{
    internal static readonly TimeSpan Retention = TimeSpan.FromHours(24);

    /// <summary>The start of the period, which must be before its end. Default: one hour before its end.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>The end of the period, which must be within the last 24 hours or later. Default: now.</summary>
    public DateTimeOffset? To { get; init; }

    /// <summary>Only the key families that lie entirely under one of these prefixes. Default: none, all keys.</summary>
    public IReadOnlyList<string> Prefixes { get; init; } = [];

    /// <summary>The caller's permitted key prefixes, if it has any. A silo that did not know them keeps their history
    /// apart from then on.</summary>
    internal IReadOnlyList<string>? Tenants { get; init; }

    internal LimitViolation? Check(DateTimeOffset now) =>
        To <= now - Retention ? new("to", "to must be within the last 24 hours.")
        : From >= now ? new("from", "from must be in the past.")
        : From >= To ? new("from", "from must be before to.")
        : null;
}
