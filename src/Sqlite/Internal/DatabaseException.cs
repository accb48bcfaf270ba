using System.Runtime.InteropServices;

namespace LockActors.Sqlite;

/// <summary>An error that SQLite reported.</summary>
internal sealed class DatabaseException(int code, string? message) : Exception($"SQLite error {code}: {message}")
{
    /// <summary>The primary result code, one of the constants of <see cref="Sqlite3"/>.</summary>
    public int Code => code;

    public static void ThrowIfFailed(int code, nint database)
    {
        if (code is not (Sqlite3.Ok or Sqlite3.Row or Sqlite3.Done))
        {
            throw new DatabaseException(code, Marshal.PtrToStringUTF8(Sqlite3.ErrorMessage(database)));
        }
    }
}
