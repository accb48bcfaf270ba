using System.Data;
using System.Data.Common;
using LockActors.Client;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace LockActors.Fencing.Tests;

/// <summary>Fenced reads with <c>Cache=Shared</c>, where SQLite has table locks instead of snapshots.</summary>
public sealed class SqliteSharedCacheReadTests : IAsyncLifetime, IDisposable
{
    private const string Key = "orders/42";
    private const string Count = "SELECT count(*) FROM orders";
    private static readonly FenceTable Fences = new(dialect: SqlDialect.Sqlite);

    private readonly string _name = $"{Guid.NewGuid():N}";
    private readonly ExpiringLock _lock = new();
    private readonly List<SqliteConnection> _connections = [];

    public async Task InitializeAsync()
    {
        await Fences.CreateAsync(Open());
        await Database.ExecuteAsync(Open(), "CREATE TABLE orders (id text)");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _connections.ForEach(static connection => connection.Dispose());
        _lock.Dispose();
    }

    [Fact]
    public async Task Read_BesideAnUncommittedWrite_WaitsForItsEnd()
    {
        var (reader, writer) = (Open(), Open());
        await using var read = await (await _lock.NextAsync(Key)).BeginFencedReadAsync(reader, Fences);
        await using var write = await writer.BeginTransactionAsync();
        await Database.ExecuteAsync(writer, "INSERT INTO orders VALUES ('uncommitted')", write);

        Assert.Equal(raw.SQLITE_LOCKED, RunWithoutWaiting(reader, Count));
        await write.RollbackAsync();
        Assert.Equal(0L, await Database.ExecuteAsync(reader, Count, read));
    }

    [Fact]
    public async Task Fence_OfALaterHolder_WaitsForTheRead()
    {
        const string Raise = "UPDATE lock_fences SET token = token + 1";
        await using var read = await (await _lock.NextAsync(Key)).BeginFencedReadAsync(Open(), Fences);

        Assert.Equal(raw.SQLITE_LOCKED, RunWithoutWaiting(Open(), Raise));
        await read.CommitAsync();
        Assert.Equal(raw.SQLITE_OK, RunWithoutWaiting(Open(), Raise));
    }

    [Fact]
    public async Task Readers_ThatBothFindTheTokenMissing_RunTogether()
    {
        var handle = await _lock.NextAsync(Key);
        var (slow, gate) = (Open(), new TaskCompletionSource());
        slow.MayBegin = gate.Task;
        var overtaken = handle.BeginFencedReadAsync(slow, Fences);
        await using var first = await handle.BeginFencedReadAsync(Open(), Fences);

        gate.SetResult();

        await using var second = await overtaken;
        Assert.Equal(0L, await Database.ExecuteAsync(first.Connection!, Count, first));
        Assert.Equal(0L, await Database.ExecuteAsync(slow, Count, second));
    }

    [Fact]
    public async Task Read_IsTheProvidersTransactionAndLeavesTheConnectionUnchanged()
    {
        var connection = Open();
        var read = await (await _lock.NextAsync(Key)).BeginFencedReadAsync(connection, Fences);

        await Assert.IsType<SqliteTransaction>(read).DisposeAsync();

        Assert.Equal(0L, await Database.ExecuteAsync(connection, "PRAGMA read_uncommitted"));
    }

    /// <summary>Returns SQLite's result code. A command would retry until its timeout.</summary>
    private static int RunWithoutWaiting(SqliteConnection connection, string sql) =>
        raw.sqlite3_exec(connection.Handle, sql);

    private GatedConnection Open()
    {
        var connection = new GatedConnection($"Data Source={_name};Mode=Memory;Cache=Shared;Default Timeout=1");
        _connections.Add(connection);
        connection.Open();
        return connection;
    }

    private sealed class GatedConnection(string connectionString) : SqliteConnection(connectionString)
    {
        public Task MayBegin { get; set; } = Task.CompletedTask;

        protected override async ValueTask<DbTransaction> BeginDbTransactionAsync(
            IsolationLevel isolationLevel, CancellationToken cancellationToken)
        {
            await MayBegin;
            return await base.BeginDbTransactionAsync(isolationLevel, cancellationToken);
        }
    }
}
