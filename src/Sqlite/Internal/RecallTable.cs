namespace LockActors.Sqlite;

/// <summary>The table of a lease file through which its processes recall each other's cached leases. It is a log of the
/// latest recalls. They are only hints, and a waiter repeats its recall at every poll.</summary>
internal sealed class RecallTable(SqliteDatabase database)
{
    /// <summary>Creates the table, which an existing file may lack.</summary>
    public const string Create =
        "CREATE TABLE IF NOT EXISTS recalls (number INTEGER PRIMARY KEY, address INTEGER NOT NULL, key TEXT NOT NULL)";

    public const int MaxRows = 1024;

    private long _lastRead;

    /// <summary>Adds a recall for the process at a <see cref="CacheTag.Address"/>.</summary>
    public void Add(ushort address, string key)
    {
        database.Prepare("INSERT INTO recalls (address, key) VALUES (?1, ?2)").With(1, address).With(2, key).Run();
        database.Prepare("DELETE FROM recalls WHERE number <= last_insert_rowid() - ?1").With(1, MaxRows).Run();
    }

    /// <summary>Reads the keys that were recalled from an address since the last call.</summary>
    public HashSet<string> ReadNew(ushort address)
    {
        HashSet<string> keys = [];
        using var next = database.Prepare("SELECT number, address, key FROM recalls WHERE number > ?1 ORDER BY number")
            .With(1, _lastRead);
        while (next.Next())
        {
            _lastRead = next.Number(0);
            if (next.Number(1) == address)
            {
                keys.Add(next.Text(2));
            }
        }

        return keys;
    }
}
