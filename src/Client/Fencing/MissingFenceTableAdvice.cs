using System.Data.Common;

namespace LockActors.Fencing;

/// <summary>Explains the error of a database that lacks the fence table. The provider's exception is not wrapped,
/// because applications catch it by its type to create the table.</summary>
internal static class MissingFenceTableAdvice
{
    private const string AdviceKey = "LockActors.Advice";

    /// <summary>Recognizes the errors of PostgreSQL, SQLite and SQL Server.</summary>
    public static bool IsCauseOf(DbException error) => error.SqlState == "42P01"
        || error.Message.Contains("no such table", StringComparison.Ordinal)
        || error.Message.Contains("Invalid object name", StringComparison.Ordinal);

    public static void AddAdvice(DbException error, string table) => error.Data[AdviceKey] =
        $"The table {table} does not exist. Create it once with FenceTable.CreateAsync(connection), or with "
        + "context.CreateLockFencesAsync() in Entity Framework Core.";
}
