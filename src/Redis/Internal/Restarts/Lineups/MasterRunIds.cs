namespace LockActors.Redis;

/// <summary>The run ids of the Redis processes that were the masters of a quorum at one time, as one client saw them.
/// The stored record calls that a <em>lineup</em>.</summary>
/// <param name="Text">The stored form: <c>ADDRESS=RUN_ID</c> for each master, with spaces between them.</param>
/// <param name="Age">How long ago a client last saw this lineup.</param>
internal sealed record MasterRunIds(string Text, TimeSpan Age)
{
    /// <summary>Stands for the run id of a master that did not answer, or has no single one.</summary>
    public const string UnknownRun = "?";

    private string[] Entries => Text.Split(' ');

    private IEnumerable<string> Runs => Entries.Select(static entry => entry[(entry.LastIndexOf('=') + 1)..]);

    public static MasterRunIds Of(IEnumerable<(string Address, string Run)> masters, TimeSpan age) => new(
        string.Join(' ', masters.Select(static one => EntryOf(one.Address, one.Run)).Order(StringComparer.Ordinal)),
        age);

    public bool Includes(string run) => Runs.Contains(run);

    /// <summary>Whether another Redis process had the place of a current master.</summary>
    public bool HasPredecessorOf(string address, string run, MasterRunIds current) =>
        !Includes(run) && (KnowsRunIdOf(address) || IsCompleteLineupOfSameQuorum(current));

    private static string EntryOf(string address, string run) => $"{address.Replace(' ', '_')}={run}";

    private bool KnowsRunIdOf(string address) => Entries.Any(entry =>
        entry.StartsWith(EntryOf(address, ""), StringComparison.Ordinal) && entry != EntryOf(address, UnknownRun));

    /// <summary>Whether this names all masters of the current quorum, by their run ids. Clients may know the masters by
    /// different addresses, and two quorums may share a master.</summary>
    private bool IsCompleteLineupOfSameQuorum(MasterRunIds current) =>
        !Includes(UnknownRun) && Entries.Length == current.Entries.Length
        && 2 * current.Runs.Count(run => run != UnknownRun && !Includes(run)) < Entries.Length;
}
