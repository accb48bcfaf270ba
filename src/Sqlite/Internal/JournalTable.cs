using System.Text;
using LockActors.Engine;

namespace LockActors.Sqlite;

/// <summary>The table of a lease file that keeps each <see cref="HolderJournal"/>, with one row for each write. Its
/// rows count only while their lease has a <see cref="StoredLease.JournalVersion"/>.</summary>
internal sealed class JournalTable(SqliteDatabase database)
{
    /// <summary>Creates the table, which an existing file may lack.</summary>
    public const string Create =
        """
        CREATE TABLE IF NOT EXISTS journals (
            key TEXT NOT NULL, lease TEXT NOT NULL, version INTEGER NOT NULL, lines TEXT NOT NULL,
            PRIMARY KEY (key, lease, version)) WITHOUT ROWID
        """;

    public StoredJournal[] Read(string key, LockRow row) =>
        [.. row.JournalVersions().Select(each => Read(key, each.Lease, each.Version)).OfType<StoredJournal>()];

    /// <summary>Writes the row's new journal, and deletes the journals of leases that it no longer has.</summary>
    public void Write(string key, LockRow row)
    {
        foreach (var (lease, _) in row.JournalsAsRead)
        {
            if (row.Find(lease) is not { JournalVersion: > 0 })
            {
                Delete(key, lease);
            }
        }

        if (row.NewJournal is not { } journal)
        {
            return;
        }

        var id = journal.Commit.Lease;
        var appends = !journal.IsSnapshot && row.JournalsAsRead.Contains((id, journal.Version - 1));
        if (!appends)
        {
            Delete(key, id);
        }

        database.Prepare("REPLACE INTO journals VALUES (?1, ?2, ?3, ?4)")
            .With(1, key)
            .With(2, id.Reveal())
            .With(3, journal.Version)
            .With(4, appends ? journal.Latest : journal.ToText())
            .Run();
    }

    public void DeleteAll(string key) => database.Prepare("DELETE FROM journals WHERE key = ?1").With(1, key).Run();

    private StoredJournal? Read(string key, LeaseId lease, long version)
    {
        var text = new StringBuilder();
        using var writes = database.Prepare("SELECT lines FROM journals WHERE key = ?1 AND lease = ?2 ORDER BY version")
            .With(1, key).With(2, lease.Reveal());
        while (writes.Next())
        {
            text.Append(writes.Text(0));
        }

        return StoredJournal.Of(text.ToString(), lease) is { } journal && journal.Commit.Version == version
            ? journal
            : null;
    }

    private void Delete(string key, LeaseId lease) =>
        database.Prepare("DELETE FROM journals WHERE key = ?1 AND lease = ?2")
            .With(1, key).With(2, lease.Reveal()).Run();
}
