using LockActors.TestKit.Histories;

namespace LockActors.Upgrade;

/// <summary>Pauses silos for long enough that standbys serve their locks, and knows what that excuses. Callers may then
/// wait longer and lose their order, and every other promise holds.</summary>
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
        await silo.PauseAsync(() => PassAsync(Length));
        await PassAsync(Recovery);
    }

    public bool Overlap(TimeSpan from, TimeSpan until) =>
        _starts.Exists(start => start <= until && start + Length + Recovery >= from);

    public bool Excuse(Finding finding) => finding.Rule == Rule.Order && Overlap(finding.At, finding.At);

    private static async Task PassAsync(TimeSpan span)
    {
        using var timer = new PeriodicTimer(span);
        await timer.WaitForNextTickAsync();
    }
}
