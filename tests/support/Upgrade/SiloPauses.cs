using LockActors.TestKit.Histories;

namespace LockActors.Upgrade;

/// <summary>Pauses silos for long enough that standbys serve their locks, where the cluster has them, and knows what
/// that excuses. Callers may then wait longer and lose their order.</summary>
internal sealed class SiloPauses
{
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(3);

    /// <summary>How long after a pause its waiters have to return to their grains.</summary>
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(5);

    private readonly List<TimeSpan> _starts = [];

    /// <summary>Pauses a silo, and waits until the cluster has recovered.</summary>
    public async Task PauseAsync(Silo silo)
    {
        _starts.Add(TimeProvider.System.Monotonic());
        await silo.PauseAsync(Length);
        await RealTime.PassAsync(Recovery);
    }

    public bool Overlap(TimeSpan from, TimeSpan until) =>
        _starts.Exists(start => start <= until && start + Length + Recovery >= from);

    public bool Excuse(Finding finding) => finding.Rule == Rule.Order && Overlap(finding.At, finding.At);
}
