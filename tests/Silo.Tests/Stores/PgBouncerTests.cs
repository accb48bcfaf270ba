using LockActors.Silo.Cluster;
using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>Leases in PostgreSQL behind PgBouncer, which takes no <c>search_path</c> from its clients and, where it
/// pools transactions, gives each statement another connection.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PgBouncerTests(PostgresFixture fixture) : IClassFixture<PostgresFixture>, IAsyncLifetime
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(10);

    private PostgresServer Postgres => fixture.Server;

    public Task InitializeAsync() => fixture.RenewAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [PgBouncerTheory]
    [InlineData("transaction", "search_path")]
    public Task Silo_ThroughPgBouncer_SharesTheLocksOfOneWithoutIt(string mode, string ignored) =>
        ShareAsync(mode, ignored);

    /// <summary>Every day the start through PgBouncer is shown by a silo that is refused.</summary>
    [PgBouncerTheory]
    [InlineData("session", "")]
    [Trait(TestLength.Name, TestLength.Long)]
    public Task Silo_ThroughSessionsOfPgBouncer_SharesTheLocksOfOneWithoutIt(string mode, string ignored) =>
        ShareAsync(mode, ignored);

    /// <summary>Silos that keep their leases in different tables would grant the same lock.</summary>
    [PgBouncerTheory]
    [InlineData("")]
    [InlineData("search_path")]
    public async Task Silo_WhoseTablesWouldBeElsewhere_DoesNotStart(string ignored)
    {
        await using var bouncer = await PgBouncer.StartAsync(Postgres, "session", ignored);

        var refusal = await Assert.ThrowsAsync<ServerHostException>(
            async () => await StartAsync(bouncer.Connection(Postgres)));

        Assert.Contains(
            $"ALTER ROLE \"postgres\" IN DATABASE \"{Postgres.Database}\" SET search_path = lockactors",
            refusal.Message,
            StringComparison.Ordinal);
        Assert.Equal(0, await Postgres.CountAsync("SELECT count(*) FROM pg_tables WHERE tablename = 'lease'"));
    }

    /// <summary>A pooler may still have connections that look for tables elsewhere, so the statements name the schema.
    /// Those of earlier releases did not.</summary>
    [PgBouncerTheory]
    [InlineData("58d0167")]
    public async Task Statements_OfAnEarlierRelease_NameTheirSchema(string release)
    {
        await Postgres.ExecuteAsync(StoredData.Read(release, "leases.sql"));
        await Postgres.ExecuteAsync(
            $"ALTER ROLE postgres IN DATABASE {Postgres.Database} SET search_path = lockactors");
        await using var bouncer = await PgBouncer.StartAsync(Postgres, "transaction");

        await CreateAsync(bouncer.Connection(Postgres));

        Assert.Equal(3, await Postgres.CountAsync(
            "SELECT count(*) FROM lockactors.orleansquery WHERE querytext LIKE '% lockactors.lease%'"));
    }

    [PgBouncerTheory]
    [InlineData("", "DEFAULT")]
    [InlineData("Search Path=public", "DEFAULT")]
    [InlineData("", "lockactors, public")]
    public async Task Tables_ThatAnEarlierReleaseLeftInPublic_AreUsed(string setting, string pathOfRole)
    {
        await using var bouncer = await LeaveTablesInPublicAsync(pathOfRole);

        await CreateAsync($"{bouncer.Connection(Postgres)};{setting}");

        Assert.Equal(1, await Postgres.CountAsync("SELECT count(*) FROM pg_tables WHERE tablename = 'lease'"));
        Assert.Equal(3, await Postgres.CountAsync(
            "SELECT count(*) FROM public.orleansquery WHERE querytext LIKE '% public.lease%'"));
    }

    [PgBouncerTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Tables_BesideTheOnesThatHoldTheLeases_AreNotMade(bool isPooled)
    {
        await using var bouncer = await LeaveTablesInPublicAsync("lockactors");

        var refusal = await Assert.ThrowsAsync<ServerHostException>(
            () => CreateAsync(isPooled ? bouncer.Connection(Postgres) : Postgres.Connection));

        Assert.Contains("Search Path=public", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(1, await Postgres.CountAsync("SELECT count(*) FROM pg_tables WHERE tablename = 'lease'"));
    }

    /// <summary>Silos without the pooler use the other ones.</summary>
    [PgBouncerTheory]
    [InlineData("58d0167")]
    public async Task Tables_InPublicAndInTheNamedSchema_AreNotChosenFrom(string release)
    {
        await using var bouncer = await LeaveTablesInPublicAsync("DEFAULT");
        await Postgres.ExecuteAsync($"DROP SCHEMA lockactors; {StoredData.Read(release, "leases.sql")}");

        var refusal = await Assert.ThrowsAsync<ServerHostException>(() => CreateAsync(bouncer.Connection(Postgres)));

        Assert.Contains("'lockactors' and 'public'", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>What 58d0167 made behind a pooler that drops the search path, and such a pooler.</summary>
    private async Task<PgBouncer> LeaveTablesInPublicAsync(string pathOfRole)
    {
        await Postgres.ExecuteAsync(StoredData.Read("58d0167", "leases.sql"));
        await Postgres.ExecuteAsync(
            $"""
            DROP SCHEMA public; ALTER SCHEMA lockactors RENAME TO public; CREATE SCHEMA lockactors;
            ALTER ROLE postgres IN DATABASE {Postgres.Database} SET search_path = {pathOfRole}
            """);
        return await PgBouncer.StartAsync(Postgres, "transaction", "search_path");
    }

    private static Task CreateAsync(string connection) => new PostgresLeaseTables(
        new PostgresConnections(PostgresConnectionString.Read(connection, Ttl).ConnectionString))
        .CreateAsync(CancellationToken.None);

    private async Task ShareAsync(string mode, string ignored)
    {
        await Postgres.ExecuteAsync(
            $"ALTER ROLE postgres IN DATABASE {Postgres.Database} SET search_path = lockactors");
        await using var bouncer = await PgBouncer.StartAsync(Postgres, mode, ignored);
        var starts = new[] { StartAsync(bouncer.Connection(Postgres)), StartAsync(Postgres.Connection) };
        await Task.WhenAll(starts);
        await using var pooled = await starts[0];
        await using var direct = await starts[1];
        var held = (await TryAsync(pooled, "held")).Grant!;

        Assert.Equal(LockOutcome.Busy, (await TryAsync(direct, "held")).Outcome);

        // Npgsql prepares what it has sent five times.
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async worker =>
        {
            for (var at = 0; at < 8; at++)
            {
                var reply = await TryAsync(pooled, $"other/{worker}/{at}");
                Assert.True(reply.IsGranted, reply.Cause);
            }
        }));
        Assert.Equal(
            RenewOutcome.Renewed, (await pooled.Service.RenewAsync("held", held.LeaseId, Ttl)).Outcome);
    }

    private static Task<RunningSilo> StartAsync(string connection) => RunningSilo.StartAsync(
        new SiloSettings(),
        new StoreSettings
        {
            Kind = LeaseStoreKind.Postgres,
            Postgres = connection,
            CommandTimeout = TimeSpan.FromSeconds(10),
        });

    private static async Task<AcquireReply> TryAsync(RunningSilo silo, LockKey key) => await silo.Service.AcquireAsync(
        key, new LockRequest { Id = RequestId.New(), Ttl = Ttl, OutlivesCall = true });
}
