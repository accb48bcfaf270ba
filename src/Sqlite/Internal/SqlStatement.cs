using System.Runtime.InteropServices;
using System.Text;

namespace LockActors.Sqlite;

/// <summary>One use of a prepared statement.</summary>
internal readonly struct SqlStatement(nint database, nint statement) : IDisposable
{
    /// <summary>SQLITE_TRANSIENT: SQLite copies the value.</summary>
    private const nint Copied = -1;

    public SqlStatement With(int number, string text) => With(number, Encoding.UTF8.GetBytes(text));

    public SqlStatement With(int number, long value) => Check(Sqlite3.BindNumber(statement, number, value));

    public SqlStatement With(int number, byte[]? text) =>
        Check(Sqlite3.BindText(statement, number, text, text?.Length ?? 0, Copied));

    /// <summary>Goes to the next row, if there is one.</summary>
    public bool Next()
    {
        var code = Sqlite3.Step(statement);
        Check(code);
        return code == Sqlite3.Row;
    }

    public void Run()
    {
        using var used = this;
        Next();
    }

    public long Number(int column) => Sqlite3.ColumnNumber(statement, column);

    public string Text(int column) => Encoding.UTF8.GetString(Bytes(column) ?? []);

    /// <summary>The text in UTF-8, or null for SQL's NULL.</summary>
    public byte[]? Bytes(int column)
    {
        var text = Sqlite3.ColumnText(statement, column);
        if (text == 0)
        {
            return null;
        }

        var bytes = new byte[Sqlite3.ColumnLength(statement, column)];
        Marshal.Copy(text, bytes, 0, bytes.Length);
        return bytes;
    }

    public void Dispose() => _ = Sqlite3.Reset(statement);

    private SqlStatement Check(int code)
    {
        DatabaseException.ThrowIfFailed(code, database);
        return this;
    }
}
