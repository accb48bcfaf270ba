using System.Data;
using System.Data.Common;
using LockActors.Client;
using Microsoft.Data.Sqlite;

namespace LockActors.Fencing.Tests;

/// <summary>The statements that a fenced read sends to SQL Server, whose pooled connections keep the isolation level of
/// their last transaction.</summary>
public sealed class SqlServerReadTests : IDisposable
{
    private const string Check = "SELECT token FROM lock_fences WHERE lock_key = @key AND token = @token";
    private const string LockingCheck =
        "SELECT token FROM lock_fences WITH (REPEATABLEREAD) WHERE lock_key = @key AND token = @token";

    private const string Begin = "begin ReadCommitted";
    private static readonly FenceTable Fences = new(dialect: SqlDialect.SqlServer);

    private readonly ExpiringLock _lock = new();

    public void Dispose() => _lock.Dispose();

    [Fact]
    public async Task Read_OfTheFirstReader_RaisesAndThenLocksTheRowAtTheDefaultLevel()
    {
        await using var connection = new RecordingConnection(returnsRow: [false, true, true]);

        await using var read = await BeginAsync(connection);

        var raise = FenceSql.For(SqlDialect.SqlServer, Fences.Name).Raise;
        Assert.Equal([Check, Begin, raise, Begin, LockingCheck], connection.Statements);
        Assert.Same(connection.OpenTransaction, read);
    }

    [Fact]
    public async Task Read_ThatALaterHolderOvertakes_IsRefusedAndLeavesTheDefaultLevel()
    {
        await using var connection = new RecordingConnection(returnsRow: [true, false]);

        await Assert.ThrowsAsync<LockLostException>(() => BeginAsync(connection));

        Assert.Equal([Check, Begin, LockingCheck], connection.Statements);
        Assert.Null(connection.OpenTransaction);
    }

    private async Task<DbTransaction> BeginAsync(DbConnection connection)
    {
        await connection.OpenAsync();
        return await (await _lock.NextAsync("orders/42")).BeginFencedReadAsync(connection, Fences);
    }

    /// <summary>Records queries instead of running them. SQLite only supplies transactions and parameters.</summary>
    private sealed class RecordingConnection(bool[] returnsRow) : SqliteConnection("Data Source=:memory:")
    {
        private readonly Queue<bool> _returnsRow = new(returnsRow);

        public List<string> Statements { get; } = [];

        public DbTransaction? OpenTransaction => Transaction;

        protected override DbTransaction BeginDbTransaction(IsolationLevel isolationLevel)
        {
            Statements.Add($"begin {isolationLevel}");
            return base.BeginDbTransaction(isolationLevel);
        }

        protected override DbCommand CreateDbCommand() => new RecordingCommand(this);

        private sealed class RecordingCommand(RecordingConnection recorder) : SqliteCommand
        {
            public override object? ExecuteScalar()
            {
                Assert.Same(recorder.OpenTransaction, Transaction);
                recorder.Statements.Add(CommandText);
                return recorder._returnsRow.Dequeue() ? Parameters["@token"].Value : null;
            }
        }
    }
}
