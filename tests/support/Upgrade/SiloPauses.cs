using LockActors.TestKit.Histories;

namespace LockActors.Upgrade;

/// <summary>Pauses silos for long enough that standbys serve their locks, and knows what that excuses. Callers may then
/// wait longer and lose their order.</summary>
internal sealed class SiloPauses
{
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(3);

    /// <summary>How long after a pause its waiters have to return to their grains.</summary>
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(5);

    /// <summary>Release 0.9, whose silos do not know the holds that a scope has made at a standby. They can refuse a
    /// re-entry or the last release, report the lock as lost, or keep it held until it expires.</summary>
    private const string LosesHolds = "3b28013";

    private readonly List<(TimeSpan Start, bool MayLoseHolds)> _pauses = [];

    /// <summary>Pauses a silo, and waits until the cluster has recovered.</summary>
    public async Task PauseAsync(Silo silo, IEnumerable<Silo> cluster)
    {
        _pauses.Add((TimeProvider.System.Monotonic(), cluster.Any(static each => each.Version == LosesHolds)));
        await silo.PauseAsync(Length);
        await RealTime.PassAsync(Recovery);
    }

    public bool Overlap(TimeSpan from, TimeSpan until) =>
        _pauses.Exists(pause => Overlaps(pause.Start, from, until));

    public bool Excuse(Finding finding) => finding switch
    {
        { Rule: Rule.Order } => Overlap(finding.At, finding.At),
        { Rule: Rule.Progress or Rule.QuietWhenHealthy, Call: { IsGrant: true } call } =>
            call.Key.StartsWith("reentered/", StringComparison.Ordinal)
            && _pauses.Exists(pause => pause.MayLoseHolds && Overlaps(pause.Start, call.Asked, finding.At)),
        _ => false,
    };

    private static bool Overlaps(TimeSpan start, TimeSpan from, TimeSpan until) =>
        start <= until && start + Length + Recovery >= from;
}
