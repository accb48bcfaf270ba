using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace LockActors.Fencing.Tests;

/// <summary>A connection whose commands treat transactions as those of Microsoft.Data.SqlClient do: they drop one that
/// has ended, and then commit by themselves. SQLite runs them, without SQL Server's table hints.</summary>
internal sealed class SqlClientLikeConnection(string connectionString) : SqliteConnection(connectionString)
{
    private static readonly string[] TableHints = [" WITH (REPEATABLEREAD)"];

    /// <summary>The table hints of the commands so far.</summary>
    public List<string> Hints { get; } = [];

    /// <summary>Ends the transaction without its owner's knowledge, as the server does to a deadlock's victim.
    /// </summary>
    public void LoseDeadlock() => Transaction!.Rollback();

    protected override DbCommand CreateDbCommand() => new Command(this) { Connection = this };

    private sealed class Command(SqlClientLikeConnection connection) : SqliteCommand
    {
        public override SqliteTransaction? Transaction
        {
            get => base.Transaction?.Connection is null ? null : base.Transaction;
            set => base.Transaction = value;
        }

        public override object? ExecuteScalar()
        {
            if (Array.Find(TableHints, hint => CommandText.Contains(hint, StringComparison.Ordinal)) is { } found)
            {
                connection.Hints.Add(found.Trim());
                CommandText = CommandText.Replace(found, "", StringComparison.Ordinal);
            }

            return base.ExecuteScalar();
        }
    }
}
