namespace LockActors.Engine;

/// <summary>A <see cref="HolderJournal"/> as it was read from the lease store.</summary>
/// <param name="Commit">Its last line.</param>
internal sealed record StoredJournal(string Text, JournalCommit Commit)
{
    /// <returns>Null unless the text is a journal that was written under the lease's present id.</returns>
    public static StoredJournal? Of(string? text, LeaseId lease) =>
        text is not null && JournalFormat.ReadLastCommit(text) is { } commit && commit.Lease == lease
            ? new(text, commit)
            : null;

    /// <summary>Creates a journal that has only a version, and says that the holders are unknown.</summary>
    public static StoredJournal WithoutHolders(JournalCommit commit, TimeSpan leaseLeft)
    {
        var unknown = commit with { Ttl = leaseLeft, UnknownFor = leaseLeft, LacksOnlyReaders = false };
        return new(JournalFormat.Write([], [], unknown), unknown);
    }

    /// <summary>A lower bound of the time since the last write. The store began to count the lease's TTL after the
    /// writer had read its clock.</summary>
    public TimeSpan AgeAt(TimeSpan leaseLeft) => Later(Commit.Ttl - leaseLeft, TimeSpan.Zero);

    /// <summary>Whether the journal of a shared lease claims to list all holders, and has no unexpired record of this
    /// one.</summary>
    public bool Omits(LeaseId holder, TimeSpan leaseLeft) =>
        Commit.UnknownFor <= TimeSpan.Zero
        && (JournalFormat.FindHolder(Text, holder) is not { } record || record.Until <= Commit.At + AgeAt(leaseLeft));

    /// <summary>Hides the text, which contains lease ids.</summary>
    public override string ToString() => $"journal version {Commit.Version}";
}
