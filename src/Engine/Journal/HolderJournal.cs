namespace LockActors.Engine;

/// <summary>The record of the holders of a shared lease: a snapshot, followed by the changes of each later write. A
/// store writes it atomically with the lease. A store that has the previous version appends <see cref="Latest"/>, and
/// any other writes <see cref="ToText"/>. It is immutable.</summary>
/// <param name="previous">The journal before this write, or null if <paramref name="latest"/> is a snapshot.</param>
internal sealed class HolderJournal(HolderJournal? previous, string latest, JournalCommit commit)
{
    private readonly HolderJournal? _previous = previous;

    /// <summary>The lines of this write, in the <see cref="JournalFormat"/>.</summary>
    public string Latest { get; } = latest;

    /// <summary>The length of <see cref="ToText"/>.</summary>
    public int Length { get; } = (previous?.Length ?? 0) + latest.Length;

    public JournalCommit Commit => commit;

    public long Version => commit.Version;

    public bool IsSnapshot => _previous is null;

    /// <summary>The first version that the writer has given the lease under its present id, or 0 if it has created
    /// the lease.</summary>
    public long FirstVersion { get; init; }

    /// <summary>The last version that the writer knows of under the lease's previous id.</summary>
    public long FormerVersion { get; init; }

    /// <summary>Whether a store must refuse this write, because its writer does not know the stored journal: the
    /// write has arrived late, or another activation has changed the holders since they were loaded.</summary>
    /// <param name="storedAs">The id under which the store has the lease.</param>
    /// <param name="version">The version of the stored journal, or 0 if there is none.</param>
    public bool IsOvertakenBy(LeaseId storedAs, long version) =>
        storedAs == commit.Lease ? IsOutside(version, FirstVersion, Version) : version > FormerVersion;

    /// <summary>Whether a stored journal has none of the versions that one activation has written.</summary>
    /// <param name="version">Its version, or 0 if there is no journal.</param>
    public static bool IsOutside(long version, long first, long last) =>
        version > last || (version > 0 && version < first);

    /// <summary>Returns a copy with these holders appended. Their lines end with a repetition of the commit line, so
    /// that a store can add them to <see cref="Latest"/> or leave them out.</summary>
    public HolderJournal With(ReadOnlySpan<HolderRecord> holders) =>
        new(_previous, Latest + JournalFormat.Write(holders, [], commit), commit)
        {
            FirstVersion = FirstVersion,
            FormerVersion = FormerVersion,
        };

    public string ToText() => IsSnapshot ? Latest : string.Create(Length, this, static (text, last) =>
    {
        for (var write = last; write is not null; write = write._previous)
        {
            write.Latest.CopyTo(text[(write.Length - write.Latest.Length)..]);
        }
    });
}
