using LockActors.Client;
using LockActors.TestKit;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace LockActors.Fencing.Tests;

/// <summary>Fencing in a database that an administrator has set up, with schemas, roles and a pooler.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PostgresSchemaTests(PostgresDatabase database) : IClassFixture<PostgresDatabase>, IAsyncLifetime
{
    private static readonly FenceTable Sales = FenceTable.InSchema("Sales");

    private readonly ExpiringLock _lock = new();
    private readonly LogLines _log = new(LogLevel.Warning);

    private PostgresServer Postgres => database.Server;

    public Task InitializeAsync() => Postgres.RenewDatabaseAsync();

    public Task DisposeAsync()
    {
        _lock.Dispose();
        _log.Dispose();
        return Task.CompletedTask;
    }

    [PostgresTheory]
    [InlineData("\"Sales\".lock_fences", "Sales")]
    [InlineData("Sales.Lock_Fences", "sales")]
    [InlineData("\"a.b \"\"; @key --\".lock_fences", "a.b \"; @key --")]
    public async Task Model_CreatesTheTableThatFences(string name, string schema)
    {
        await using var ledger = await CreateAsync(new FenceTable(name));

        await ledger.CreateLockFencesAsync();
        await ledger.FenceAsync(await _lock.NextAsync("key"));

        Assert.Equal(1, await Postgres.CountAsync($"SELECT count(*) FROM {FenceTable.InSchema(schema).Name}"));
        Assert.Equal(1, await Postgres.CountAsync("SELECT count(*) FROM pg_tables WHERE tablename ILIKE 'lock_f%'"));
    }

    [PostgresFact]
    public async Task Model_WithoutTheSchemaOfItsFences_SaysWhatToAdd() => Assert.Contains(
        "FenceTable.InSchema",
        (await Assert.ThrowsAsync<InvalidOperationException>(() => CreateAsync(FenceTable.Default))).Message,
        StringComparison.Ordinal);

    [PostgresTheory]
    [InlineData("CREATE SCHEMA postgres", "", true)]
    [InlineData("CREATE SCHEMA own; CREATE TABLE lock_fences ()", "Search Path=own", true)]
    [InlineData("CREATE SCHEMA other; CREATE TABLE other.lock_fences ()", "", false)]
    [InlineData("CREATE SCHEMA \"Sales\"; CREATE TABLE lock_fences ()", "Search Path='\"Sales\"'", false)]
    public async Task Startup_WarnsOnlyIfRolesMayUseDifferentTables(string setup, string setting, bool warns)
    {
        await Postgres.ExecuteAsync(setup);
        await using var ledger = Open($"{Postgres.Connection};{setting}", FenceTable.Default);

        await ledger.CreateLockFencesAsync();

        Assert.Equal(warns, _log.All.Any(static line => line.Contains("InSchema", StringComparison.Ordinal)));
    }

    [PgBouncerTheory]
    [InlineData("transaction")]
    public async Task RestrictedRole_BehindPgBouncer_FencesAndReloads(string mode)
    {
        await using var owner = await CreateAsync(Sales);
        await Postgres.ExecuteAsync(
            """
            CREATE ROLE app LOGIN; GRANT USAGE ON SCHEMA "Sales" TO app; GRANT INSERT ON "Sales"."Audit" TO app;
            GRANT SELECT, INSERT, UPDATE ON "Sales".lock_fences, "Sales"."Accounts" TO app
            """);
        await using var bouncer = await PgBouncer.StartAsync(Postgres, mode);
        await using var app = Open($"{bouncer.Connection(Postgres)};Username=app;No Reset On Close=true", Sales);
        await app.CreateLockFencesAsync();

        foreach (var (index, ledger) in new[] { app, owner, app }.Index())
        {
            await using var transaction = await ledger.Database.BeginTransactionAsync();
            await using var handle = await _lock.NextAsync("key");
            await ledger.FenceAsync(handle);
            var account = await ledger.Accounts.SingleAsync();
            account.Owned.Value++;
            account.Json.Value++;
            account.Complex.Value++;
            ledger.Audit.Add(new Order { Id = $"{index}" });
            await ledger.SaveChangesAsync();
            await transaction.CommitAsync();
        }

        var saved = await owner.Accounts.AsNoTracking().SingleAsync();
        Assert.Equal((3, 3, 3), (saved.Owned.Value, saved.Json.Value, saved.Complex.Value));
        Assert.Equal(10, Assert.Single(saved.JsonList).Value);
        Assert.Single(_log.All, static line => line.Contains("may be outdated", StringComparison.Ordinal));
    }

    [PostgresFact]
    public async Task ConcurrencyToken_ThatAnotherHolderChanged_IsStillAConflict()
    {
        await using var first = await CreateAsync(Sales);
        await using var second = Open(Postgres.Connection, Sales);
        await ReadAsync(first);
        (await ReadAsync(second)).Version++;
        await second.SaveChangesAsync();

        (await ReadAsync(first)).Version++;

        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => first.SaveChangesAsync());
    }

    [PostgresFact]
    public async Task ComplexCollection_ThatNoHolderChanged_IsKeptWithoutAWarning()
    {
        await using var first = await CreateAsync(Sales);
        await using var second = Open(Postgres.Connection, Sales);
        await ReadAsync(first);
        var basket = first.Add(new Ledger.Basket { Amounts = [new()] }).Entity;
        await first.SaveChangesAsync();
        await ReadAsync(second);

        await ReadAsync(first);

        Assert.Single(basket.Amounts);
        Assert.DoesNotContain(_log.All, static line => line.Contains("A Basket", StringComparison.Ordinal));
    }

    [PostgresFact]
    public async Task FencedRead_OfAContext_CannotWrite()
    {
        await using var ledger = await CreateAsync(Sales);
        await ledger.Database.OpenConnectionAsync();
        var handle = await _lock.NextAsync("key");
        await using var read = await handle.BeginFencedReadAsync(ledger.Database.GetDbConnection(), Sales);
        await ledger.Database.UseTransactionAsync(read);

        Assert.Equal(1, await ledger.Accounts.CountAsync());
        var error = await Assert.ThrowsAsync<PostgresException>(() => ledger.Audit.ExecuteDeleteAsync());
        Assert.Equal(PostgresErrorCodes.ReadOnlySqlTransaction, error.SqlState);
    }

    private async Task<Ledger.Account> ReadAsync(Ledger ledger)
    {
        await ledger.FenceAsync(await _lock.NextAsync("key"));
        return await ledger.Accounts.SingleAsync();
    }

    private async Task<Ledger> CreateAsync(FenceTable table)
    {
        var ledger = Open(Postgres.Connection, table, mapsFences: true);
        await ledger.Database.EnsureCreatedAsync();
        ledger.Accounts.Add(new() { JsonList = [new() { Value = 10 }] });
        await ledger.SaveChangesAsync();
        ledger.ChangeTracker.Clear();
        return ledger;
    }

    /// <summary>Each context builds its own model, because the fence tables differ.</summary>
    private Ledger Open(string connection, FenceTable table, bool mapsFences = false) => new(
        new DbContextOptionsBuilder().UseNpgsql($"{connection};Timeout=60").UseLockFences(table)
            .EnableServiceProviderCaching(false).UseLoggerFactory(_log).Options,
        mapsFences);
}
