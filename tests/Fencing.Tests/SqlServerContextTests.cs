using System.Data;
using LockActors.Client;
using Microsoft.EntityFrameworkCore;

namespace LockActors.Fencing.Tests;

/// <summary>Fenced contexts on a <see cref="SqlClientLikeConnection"/>, because SQL Server does not run here.</summary>
public sealed class SqlServerContextTests(SqliteDatabase database) : IClassFixture<SqliteDatabase>, IAsyncLifetime
{
    private const string Delete = """DELETE FROM "Lines" WHERE "Amount" = 90""";

    private static readonly Dictionary<string, Func<Billing, Task>> Writes = new()
    {
        ["ExecuteUpdate"] = one => Task.FromResult(one.Lines.ExecuteUpdate(set => set.SetProperty(it => it.Amount, 5))),
        ["ExecuteUpdateAsync"] = one => one.Lines.ExecuteUpdateAsync(set => set.SetProperty(it => it.Amount, 5)),
        ["ExecuteDeleteAsync"] = one => one.Lines.ExecuteDeleteAsync(),
        ["ExecuteSqlAsync"] = one => one.Database.ExecuteSqlRawAsync(Delete),
        ["FromSqlAsync"] = one => one.Lines.FromSqlRaw($"{Delete} RETURNING *").ToListAsync(),
        ["SaveChanges"] = one => Task.FromResult(WithNewLine(one).SaveChanges()),
        ["SaveChangesAsync"] = one => WithNewLine(one).SaveChangesAsync(),
    };

    private readonly BillingSystem _system = new(database);
    private string _connection = "";

    public enum Origin
    {
        CreateFenced,
        CreateFencedWithGivenTransaction,
        Fence,
    }

    public static IEnumerable<object[]> Cases =>
        from origin in Enum.GetValues<Origin>() from name in Writes.Keys select new object[] { origin, name };

    public async Task InitializeAsync()
    {
        await _system.ResetAsync();
        await using var connection = await database.OpenAsync();
        _connection = connection.ConnectionString;
    }

    public Task DisposeAsync()
    {
        _system.Dispose();
        return Task.CompletedTask;
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Write_AfterADeadlockHasEndedItsTransaction_IsRefused(Origin origin, string name)
    {
        await using var handle = await _system.LockAsync(1);
        await using var billing = await OpenAsync(origin, handle);
        await billing.Database.OpenConnectionAsync();
        await using var transaction = origin == Origin.CreateFencedWithGivenTransaction
            ? await billing.Database.UseTransactionAsync(await ConnectionOf(billing).BeginTransactionAsync())
            : await billing.Database.BeginTransactionAsync();
        ConnectionOf(billing).LoseDeadlock();

        var error = await Record.ExceptionAsync(() => Writes[name](billing));

        Assert.Equal(100, (await _system.StoredAsync(1)).Lines.Sum(static line => line.Amount));
        var refusal = Assert.IsType<InvalidOperationException>(error?.GetBaseException());
        Assert.Contains("has ended", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Origin.CreateFenced)]
    [InlineData(Origin.Fence)]
    public async Task Context_AfterADeadlock_ReadsAndWritesInItsNextTransaction(Origin origin)
    {
        await using var handle = await _system.LockAsync(1);
        await using var billing = await OpenAsync(origin, handle);
        await using (await billing.Database.BeginTransactionAsync())
        {
            ConnectionOf(billing).LoseDeadlock();
            Assert.Equal(4, await billing.Lines.CountAsync());
        }

        await billing.InTransactionAsync(isSynchronous: false, () => billing.Lines.ExecuteDeleteAsync());

        Assert.Empty((await _system.StoredAsync(1)).Lines);
    }

    [Fact]
    public async Task Write_OfAContextWithoutALockAfterADeadlock_Commits()
    {
        await using var billing = new Factory(_connection, FenceTable.Default).CreateDbContext();
        await using var transaction = await billing.Database.BeginTransactionAsync();
        ConnectionOf(billing).LoseDeadlock();

        await billing.Lines.ExecuteDeleteAsync();

        Assert.Empty((await _system.StoredAsync(1)).Lines);
    }

    /// <summary>A shared lock admits another, and excludes a later holder's write.</summary>
    [Fact]
    public async Task Transactions_OfConcurrentContexts_TakeSharedLocks()
    {
        await using var handle = await _system.LockAsync(1);
        await using var storing = await OpenAsync(Origin.CreateFenced, handle);
        var factory = new Factory(_connection, new(dialect: SqlDialect.SqlServer));

        // At this level, SQLite itself locks nothing.
        await using var outer = await factory.CreateConcurrentFencedAsync(handle);
        await using var outerTransaction = await outer.Database.BeginTransactionAsync(IsolationLevel.ReadUncommitted);
        await using var inner = await factory.CreateConcurrentFencedAsync(handle);
        await using var innerTransaction = await inner.Database.BeginTransactionAsync(IsolationLevel.ReadUncommitted);

        Assert.Equal(["WITH (REPEATABLEREAD)"], ConnectionOf(outer).Hints);
        Assert.Equal(["WITH (REPEATABLEREAD)"], ConnectionOf(inner).Hints);
    }

    private static SqlClientLikeConnection ConnectionOf(Billing billing) =>
        (SqlClientLikeConnection)billing.Database.GetDbConnection();

    private static Billing WithNewLine(Billing billing)
    {
        // As with MARS. SQL Server would refuse a savepoint without a transaction.
        billing.Database.AutoSavepointsEnabled = false;
        billing.Add(new Billing.Line { InvoiceId = 1, Amount = 1 });
        return billing;
    }

    private async Task<Billing> OpenAsync(Origin origin, ILockHandle handle)
    {
        var factory = new Factory(_connection, new(dialect: SqlDialect.Sqlite));
        if (origin != Origin.Fence)
        {
            return await factory.CreateFencedAsync(handle);
        }

        var billing = factory.CreateDbContext();
        await billing.FenceAsync(handle);
        return billing;
    }

    private sealed class Factory(string connection, FenceTable table) : IDbContextFactory<Billing>
    {
        public Billing CreateDbContext()
        {
            var options = new DbContextOptionsBuilder<Billing>();
            options.UseSqlite(new SqlClientLikeConnection(connection), contextOwnsConnection: true)
                .UseLockFences(table);
            return new(options.Options);
        }
    }
}
