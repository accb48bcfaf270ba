using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace LockActors.Sqlite;

/// <summary>One use of a prepared statement. A <see cref="SqliteCommand"/> would make a reader and look up its
/// parameters by name each time, on the thread that all changes wait for.</summary>
internal readonly struct Query(sqlite3 database, sqlite3_stmt statement) : IDisposable
{
    public Query With(int number, string text) => Check(raw.sqlite3_bind_text(statement, number, text));

    public Query With(int number, long value) => Check(raw.sqlite3_bind_int64(statement, number, value));

    public Query With(int number, byte[]? text) => Check(
        text is null ? raw.sqlite3_bind_null(statement, number) : raw.sqlite3_bind_text(statement, number, text));

    /// <summary>Goes to the next row, if there is one.</summary>
    public bool Next()
    {
        var code = raw.sqlite3_step(statement);
        Check(code);
        return code == raw.SQLITE_ROW;
    }

    public void Run()
    {
        using var used = this;
        Next();
    }

    public bool IsNull(int column) => raw.sqlite3_column_type(statement, column) == raw.SQLITE_NULL;

    public long Number(int column) => raw.sqlite3_column_int64(statement, column);

    public string Text(int column) => raw.sqlite3_column_text(statement, column).utf8_to_string();

    /// <summary>Valid until the next row.</summary>
    public ReadOnlySpan<byte> Bytes(int column) => raw.sqlite3_column_blob(statement, column);

    public void Dispose() => raw.sqlite3_reset(statement);

    private Query Check(int code)
    {
        SqliteException.ThrowExceptionForRC(code, database);
        return this;
    }
}
