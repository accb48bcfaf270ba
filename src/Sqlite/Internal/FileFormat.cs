using System.Globalization;

namespace LockActors.Sqlite;

/// <summary>The tables and the header of a lease file.</summary>
internal static class FileFormat
{
    private const string Version = "1";

    /// <summary>"LoAc" in the header of the file.</summary>
    private const string ApplicationId = "1282359651";

    private const string Tables =
        $"""
        CREATE TABLE locks (key TEXT PRIMARY KEY, fence INTEGER NOT NULL, state TEXT) WITHOUT ROWID;
        CREATE TABLE swept (fence INTEGER NOT NULL);
        INSERT INTO swept VALUES (0);
        CREATE TABLE created (unix_ms INTEGER NOT NULL);
        PRAGMA application_id = {ApplicationId};
        PRAGMA user_version = {Version};
        """;

    /// <summary>Creates the tables in an empty file. Changes nothing in a file that is not one of ours.</summary>
    public static void CreateOrVerify(SqliteDatabase database, DateTimeOffset now)
    {
        database.Run("BEGIN IMMEDIATE");
        if (database.Scalar("SELECT count(*) FROM sqlite_master") is "0")
        {
            database.Run(Tables);
            database.Prepare("INSERT INTO created VALUES (?1)").With(1, now.ToUnixTimeMilliseconds()).Run();
        }

        if (database.Scalar("PRAGMA application_id") is not ApplicationId)
        {
            throw new IOException("the file is a database of another program; leases need one of their own");
        }

        if (database.Scalar("PRAGMA user_version") is not Version and var version)
        {
            throw new IOException($"the file has format {version}, of a newer release; this one reads {Version}");
        }

        // A file that is read-only says so only when it is written.
        database.Run("UPDATE swept SET fence = fence");
        database.Run(JournalTable.Create);
        database.Run(RecallTable.Create);
        database.Run("COMMIT");
    }

    /// <summary>Checks the file for damage, and leaves its write-ahead log open.</summary>
    public static void OpenLog(SqliteDatabase database)
    {
        if (database.Scalar("PRAGMA quick_check(1)") is not "ok")
        {
            throw new DatabaseException(Sqlite3.Corrupt, "quick_check failed");
        }

        if (database.Scalar("PRAGMA journal_mode = WAL") is not "wal")
        {
            throw new IOException("its file system has no shared memory, which SQLite's write-ahead log needs");
        }

        // After a change of the journal mode, only the next read creates -wal and -shm.
        database.Scalar("SELECT fence FROM swept");
    }

    /// <summary>The boot whose clock the leases count by; empty if unknown. A file may lack its table.</summary>
    public static string ReadBoot(SqliteDatabase database) =>
        database.Scalar("SELECT name FROM sqlite_master WHERE name = 'boot'") is null
            ? ""
            : database.Scalar("SELECT id FROM boot") ?? "";

    /// <summary>When the file was created; null if it was created without that table.</summary>
    public static DateTimeOffset? ReadCreated(SqliteDatabase database) =>
        database.Scalar("SELECT name FROM sqlite_master WHERE name = 'created'") is not null
        && long.TryParse(database.Scalar("SELECT unix_ms FROM created"), CultureInfo.InvariantCulture, out var created)
            ? DateTimeOffset.FromUnixTimeMilliseconds(created)
            : null;

    public static void WriteBoot(SqliteDatabase database, string id)
    {
        database.Run("CREATE TABLE IF NOT EXISTS boot (id TEXT NOT NULL); DELETE FROM boot");
        database.Prepare("INSERT INTO boot VALUES (?1)").With(1, id).Run();
    }
}
