using System.Data.Common;

namespace LockActors.Fencing;

/// <summary>The error of a database that lacks the table, with the call that makes it.</summary>
internal sealed class MissingFenceTableException(string table, DbException cause) : DbException(
    $"The table {table} does not exist. Make it once: FenceTable.CreateAsync(connection), or with Entity Framework "
    + "Core context.CreateLockFencesAsync().",
    cause)
{
    public override string? SqlState => ((DbException)InnerException!).SqlState;

    /// <summary>As PostgreSQL, SQLite and SQL Server say it.</summary>
    public static bool IsCause(DbException error) => error.SqlState == "42P01"
        || error.Message.Contains("no such table", StringComparison.Ordinal)
        || error.Message.Contains("Invalid object name", StringComparison.Ordinal);
}
