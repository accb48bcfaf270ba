using LockActors.Engine;

namespace LockActors.Redis;

/// <summary>The holder journal of a lease on one master.</summary>
/// <param name="Early">By how much it expires before its lease. A copy keeps that, because it shows that a process
/// without journals has extended the lease without recording its holders.</param>
internal sealed record JournalReading(string Text, long Version, TimeSpan Early)
{
    /// <summary>Combines the journals that several masters have of one lease.</summary>
    public static JournalReading? Merge(IEnumerable<JournalReading?> readings)
    {
        JournalReading[] all = [.. readings.OfType<JournalReading>().OrderBy(static reading => reading.Version)];
        return all is [.., var latest]
            ? latest with { Text = ScopeJournal.Merge([.. all.Select(static reading => reading.Text)]) }
            : null;
    }
}
