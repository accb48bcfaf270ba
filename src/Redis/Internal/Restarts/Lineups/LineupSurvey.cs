namespace LockActors.Redis;

/// <summary>The current lineup of a quorum, and the earlier ones that its masters have recorded. It does no I/O.
/// </summary>
/// <param name="readings">The reading of each master, or null if it did not answer.</param>
/// <param name="duration">How long the masters were read.</param>
internal sealed class LineupSurvey(string[] addresses, LineupReading?[] readings, TimeSpan duration)
{
    /// <summary>Each recorded lineup once, the latest first.</summary>
    private readonly MasterRunIds[] _recorded =
    [
        .. readings.SelectMany(static reading => reading?.Lineups ?? [])
            .OrderBy(static lineup => lineup.Age).DistinctBy(static lineup => lineup.Text),
    ];

    private readonly MasterRunIds _current = MasterRunIds.Of(
        addresses.Zip(readings.Select(static reading => reading?.Run ?? MasterRunIds.UnknownRun)), duration);

    public IReadOnlyList<LineupReading?> Readings => readings;

    public bool HasMajority => 2 * readings.Count(static reading => reading is not null) > readings.Length;

    /// <summary>How long ago a client last saw another Redis process in a master's place; null if none did.</summary>
    public TimeSpan? TimeSincePredecessor(int master) =>
        readings[master] is { Run: not MasterRunIds.UnknownRun and var run }
            ? Array.Find(_recorded, lineup => lineup.HasPredecessorOf(addresses[master], run, _current))?.Age
            : null;

    /// <summary>Whether a master is back after another Redis process has had its place.</summary>
    public bool HasReturned(int master, TimeSpan tolerance) => TimeSincePredecessor(master) is { } other
        && Array.Find(_recorded, lineup => lineup.Includes(readings[master]!.Run))?.Age > other + tolerance;

    /// <summary>The lineups to write to a master: the current one, and the recent ones that it lacks.</summary>
    public IEnumerable<MasterRunIds> NewsFor(int master, TimeSpan maxAge) => _recorded
        .Where(lineup => lineup.Age < maxAge)
        .ExceptBy(readings[master]!.Lineups.Select(static lineup => lineup.Text), static lineup => lineup.Text)
        .Append(_current);
}
