using System.Net;
using LockActors.Silo.Cluster;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace LockActors.Silo.Tests;

/// <summary>A server that keeps leases in PostgreSQL, when that is away, full, slow or closed to it.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class PostgresTests(PostgresFixture fixture) : IClassFixture<PostgresFixture>, IAsyncLifetime
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private PostgresServer Postgres => fixture.Server;

    public Task InitializeAsync() => fixture.RenewAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [PostgresFact]
    public async Task Stop_OfPostgres_IsToldWithItsReasonAndItsReturnEndsIt()
    {
        await using var silo = await StartAsync();
        var held = await AcquireAsync(silo, "held");
        await Postgres.KillAsync();

        var refused = await AcquireAsync(silo, "new");

        Assert.Equal(LockOutcome.Unavailable, refused.Outcome);
        Assert.StartsWith("postgres: ", refused.Cause, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await silo.AskAsync("/health/ready")).Status);
        await Postgres.StartAgainAsync();
        await silo.IsReadyAsync();
        var renewed = await silo.Service.RenewAsync("held", held.Grant!.LeaseId, Ttl);
        Assert.Equal(RenewOutcome.Renewed, renewed.Outcome);
        Assert.True((await AcquireAsync(silo, "new", Patience)).IsGranted);
    }

    [PostgresFact]
    public async Task Acquire_WhilePostgresIsFull_IsUnavailableWithTheReasonAndLeavesNothing()
    {
        await using var silo = await StartAsync();
        await AcquireAsync(silo, "before");
        await Postgres.ExecuteAsync(
            """
            CREATE FUNCTION full_disk() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                RAISE EXCEPTION 'could not extend file: No space left on device' USING ERRCODE = '53100'; END $$;
            CREATE TRIGGER full_disk BEFORE INSERT OR UPDATE ON lockactors.lease EXECUTE FUNCTION full_disk()
            """);

        var refused = await AcquireAsync(silo, "new");

        Assert.Equal(LockOutcome.Unavailable, refused.Outcome);
        Assert.Contains("No space left on device", refused.Cause, StringComparison.Ordinal);
        await silo.IsNotReadyForItsStoreAsync("No space left on device");
        Assert.Equal(0, await LeasesAsync("new"));
        await Postgres.ExecuteAsync("DROP TRIGGER full_disk ON lockactors.lease");
        await silo.IsReadyAsync();
        Assert.True((await AcquireAsync(silo, "new", Patience)).IsGranted);
    }

    [PostgresFact]
    public async Task Acquire_WhilePostgresIsSlow_IsUnavailableAndWhatLandsLateIsTakenAway()
    {
        await using var silo = await StartAsync(commandTimeout: TimeSpan.FromMilliseconds(500));
        Assert.True((await AcquireAsync(silo, "before", Patience)).IsGranted);
        await using var source = NpgsqlDataSource.Create(Postgres.PatientConnection);
        await using (var connection = await source.OpenConnectionAsync())
        {
            await using var transaction = await connection.BeginTransactionAsync();
            await using var block = new NpgsqlCommand(
                "LOCK TABLE lockactors.lease IN SHARE MODE", connection, transaction);
            await block.ExecuteNonQueryAsync();

            var refused = await AcquireAsync(silo, "new");

            Assert.Equal(LockOutcome.Unavailable, refused.Outcome);
            Assert.StartsWith("postgres: ", refused.Cause, StringComparison.Ordinal);
            await transaction.RollbackAsync();
        }

        var next = await AcquireAsync(silo, "new", Patience);
        Assert.True(next.IsGranted, $"{next.Outcome}: {next.Cause}");
        Assert.Equal(
            ReleaseOutcome.Released, (await silo.Service.ReleaseAsync("new", next.Grant.LeaseId)).Outcome);
        await Poll.UntilAsync(async () => await LeasesAsync("new") == 0, "an empty row", Patience);
    }

    [PostgresFact]
    public async Task Kill_OfASilo_LeavesItsLeasesForTheirWholeTimeToTheNext()
    {
        LockGrant before;
        await using (var first = await StartAsync())
        {
            before = (await AcquireAsync(first, "held")).Grant!;
        }

        await using var second = await StartAsync();
        Assert.Equal(LockOutcome.Busy, (await AcquireAsync(second, "held")).Outcome);
        var renewed = await second.Service.RenewAsync("held", before.LeaseId, Ttl);
        Assert.Equal(RenewOutcome.Renewed, renewed.Outcome);
        Assert.Equal(ReleaseOutcome.Released, (await second.Service.ReleaseAsync("held", before.LeaseId)).Outcome);
        Assert.True((await AcquireAsync(second, "held", Patience)).Grant!.Token > before.Token);
    }

    [PostgresFact]
    public async Task Schema_IsCreatedOnceByServersThatStartTogether()
    {
        var schemas = Enumerable.Range(0, 8).Select(
            _ => new PostgresLeaseTables(new PostgresConnections($"{Postgres.Connection};Search Path=lockactors")));

        await Task.WhenAll(schemas.Select(static schema => schema.CreateAsync(CancellationToken.None)));

        Assert.Equal(3, await Postgres.CountAsync("SELECT count(*) FROM lockactors.orleansquery"));
    }

    [PostgresFact]
    public async Task Start_WithARoleThatMayNotCreate_SaysSoInOneLine()
    {
        await Postgres.ExecuteAsync(
            $"CREATE ROLE poor LOGIN; REVOKE CREATE ON DATABASE {Postgres.Database} FROM PUBLIC, poor");
        var schema = new PostgresLeaseTables(new PostgresConnections(
            $"{Postgres.Connection.Replace("Username=postgres", "Username=poor", StringComparison.Ordinal)}"
            + ";Search Path=lockactors"));

        var error = await Assert.ThrowsAsync<PostgresException>(() => schema.CreateAsync(CancellationToken.None));

        var told = SiloComposition.Explain(error, new SiloSettings())!;
        Assert.Equal(
            $"PostgreSQL cannot store leases: 42501: permission denied for database {Postgres.Database}", told.Message);
    }

    [PostgresFact]
    public async Task Tables_InAnExistingSchema_NeedNoRightOnTheDatabase()
    {
        await Postgres.ExecuteAsync(
            "CREATE ROLE modest LOGIN; CREATE SCHEMA lockactors; GRANT USAGE, CREATE ON SCHEMA lockactors TO modest");
        var connections = new PostgresConnections($"{Postgres.Connection};Username=modest;Search Path=lockactors");

        await new PostgresLeaseTables(connections).CreateAsync(CancellationToken.None);

        Assert.Equal(3, await Postgres.CountAsync("SELECT count(*) FROM lockactors.orleansquery"));
    }

    [PostgresFact]
    public async Task Failover_WhoseOldPrimaryReturnsAsAStandby_KeepsTheLocksOfARestrictedRole()
    {
        await using var first = await PostgresServer.StartAsync();
        await using var second = await PostgresServer.StartAsync();
        await new PostgresLeaseTables(new PostgresConnections($"{first.PatientConnection};Search Path=lockactors"))
            .CreateAsync(CancellationToken.None);
        await first.ExecuteAsync(
            """
            CREATE ROLE locks LOGIN; SET search_path = lockactors;
            GRANT USAGE ON SCHEMA lockactors TO locks; GRANT USAGE ON lease_version TO locks;
            GRANT SELECT ON orleansquery TO locks; GRANT SELECT, INSERT, UPDATE, DELETE ON lease TO locks
            """);
        var both = $"Host=127.0.0.1:{first.Port},127.0.0.1:{second.Port};Username=locks;Database=postgres";
        await using var silo = await StartAsync(connection: both);
        var held = new Dictionary<string, LockGrant>();
        foreach (var key in Enumerable.Range(0, 20).Select(static number => $"held/{number}"))
        {
            held[key] = (await AcquireAsync(silo, key, Patience)).Grant!;
        }

        await second.FollowAsync(first);
        await first.KillAsync();
        await second.ExecuteAsync("SELECT pg_promote()");
        await first.FollowAsync(second);

        // A new pool has not seen the old primary fail, so only its role keeps connections away from it.
        await using var fresh = new PostgresConnections(PostgresConnectionString.Read(both, Ttl).ConnectionString);
        await using var isStandby = fresh.CreateCommand("SELECT pg_is_in_recovery()");
        Assert.False((bool?)await isStandby.ExecuteScalarAsync());
        Assert.Null(PostgresConnectionString.ProblemOf(both));
        foreach (var (key, grant) in held)
        {
            await Poll.UntilAsync(
                async () => (await silo.Service.RenewAsync(key, grant.LeaseId, Ttl)).Outcome == RenewOutcome.Renewed,
                $"the renewal of {key}",
                Patience);
        }
    }

    [PostgresFact]
    public async Task Retention_DeletesWhatWasNotWrittenForLong()
    {
        var connections = new PostgresConnections($"{Postgres.Connection};Search Path=lockactors");
        await new PostgresLeaseTables(connections).CreateAsync(CancellationToken.None);

        // One more than it deletes at once, and one that was written 59 minutes ago.
        await Postgres.ExecuteAsync(
            """
            INSERT INTO lockactors.lease (service, kind, lock, modified)
            SELECT 'lockactors', 'lockactors', 'lock/' || n,
                now() - interval '1 min' * CASE n WHEN 0 THEN 59 ELSE 61 END
            FROM generate_series(0, 10001) AS n
            """);
        using var retention = new PostgresRetention(
            connections,
            PostgresStoreSetup.RetentionOf(new ServerSettings()),
            TimeProvider.System,
            NullLogger<PostgresRetention>.Instance);

        Assert.Equal(10_001, await retention.SweepAsync(CancellationToken.None));
        Assert.Equal(1, await Postgres.CountAsync("SELECT count(*) FROM lockactors.lease WHERE lock = 'lock/0'"));
    }

    /// <summary>An application's grain storage writes to the table if it reads its statements from that schema.
    /// </summary>
    [PostgresFact]
    public async Task Retention_OfTheRowsOfOtherGrains_LeavesThem()
    {
        var connections = new PostgresConnections($"{Postgres.Connection};Search Path=lockactors");
        await new PostgresLeaseTables(connections).CreateAsync(CancellationToken.None);
        await Postgres.ExecuteAsync(
            """
            INSERT INTO lockactors.lease (service, kind, lock, payload, modified) VALUES
            ('shop', 'cart', '7', '{}', now() - interval '1 day'),
            ('shop', 'car', '8', '{"Lease":36}', now() - interval '1 day')
            """);
        var clock = new SimClock();
        using var retention = new PostgresRetention(connections, Ttl, clock, NullLogger<PostgresRetention>.Instance);

        await retention.SweepAsync(CancellationToken.None);
        clock.Advance(Ttl);
        await retention.SweepAsync(CancellationToken.None);

        Assert.Equal(2, await Postgres.CountAsync("SELECT count(*) FROM lockactors.lease WHERE service = 'shop'"));
    }

    [PostgresTheory]
    [InlineData("ReadFromStorageKey", true)]
    [InlineData("MembershipReadAllKey", false)]
    public async Task Tables_BesideAnApplicationsOrleansStatements_LeaveThem(string statement, bool isRefused)
    {
        await Postgres.ExecuteAsync(
            $"""
            CREATE TABLE OrleansQuery (QueryKey varchar(64) PRIMARY KEY, QueryText varchar(8000) NOT NULL);
            INSERT INTO OrleansQuery VALUES ('{statement}', 'theirs')
            """);
        var tables = new PostgresLeaseTables(new PostgresConnections($"{Postgres.Connection};Search Path=public"));

        var error = await Record.ExceptionAsync(() => tables.CreateAsync(CancellationToken.None));

        Assert.Equal(1, await Postgres.CountAsync("SELECT count(*) FROM orleansquery WHERE querytext = 'theirs'"));
        Assert.Equal(
            isRefused
                ? "PostgreSQL cannot store leases: P0001: the schema public has the Orleans grain storage of another "
                    + "application; choose another schema with Search Path"
                : null,
            error is null ? null : SiloComposition.Explain(error, new SiloSettings())!.Message);
    }

    /// <summary>A lease must be seen twice, and PostgreSQL reads a table in any order.</summary>
    [PostgresFact]
    public async Task Retention_OfMoreLeasesThanABatch_SeesTheSameOnesAgain()
    {
        var connections = new PostgresConnections($"{Postgres.Connection};Search Path=lockactors");
        await new PostgresLeaseTables(connections).CreateAsync(CancellationToken.None);
        await Postgres.ExecuteAsync(
            """
            INSERT INTO lockactors.lease (service, kind, lock, payload, modified)
            SELECT 's', 'lockactors', n, '"Lease":', now() - interval '1 day' FROM generate_series(4, 1, -1) AS n
            """);
        var clock = new SimClock();
        using var retention =
            new PostgresRetention(connections, Ttl, clock, NullLogger<PostgresRetention>.Instance) { Batch = 2 };
        await retention.SweepAsync(CancellationToken.None);

        await Postgres.ExecuteAsync("CLUSTER lockactors.lease USING lease_pkey");
        clock.Advance(Ttl);

        Assert.Equal(2, await retention.SweepAsync(CancellationToken.None));
    }

    /// <summary>The sweep reads the old row, and its deletion waits for the write.</summary>
    [PostgresFact]
    public async Task Retention_OfALeaseThatIsWrittenDuringTheSweep_LeavesIt()
    {
        var connections = new PostgresConnections($"{Postgres.Connection};Search Path=lockactors");
        await new PostgresLeaseTables(connections).CreateAsync(CancellationToken.None);
        await Postgres.ExecuteAsync(
            """
            INSERT INTO lockactors.lease (service, kind, lock, payload, modified)
            VALUES ('s', 'lockactors', 'lock/held', '"Lease":', now() - interval '1 day')
            """);
        var clock = new SimClock();
        using var retention = new PostgresRetention(connections, Ttl, clock, NullLogger<PostgresRetention>.Instance);
        await retention.SweepAsync(CancellationToken.None);
        clock.Advance(Ttl);
        await using var silo = new NpgsqlConnection(Postgres.PatientConnection);
        await silo.OpenAsync();
        await using var write = await silo.BeginTransactionAsync();
        await using var grant = new NpgsqlCommand(
            "UPDATE lockactors.lease SET version = version + 1, modified = now() WHERE service = 's'", silo);
        await grant.ExecuteNonQueryAsync();

        var sweep = retention.SweepAsync(CancellationToken.None);
        await Poll.UntilAsync(
            async () => await Postgres.CountAsync("SELECT count(*) FROM pg_locks WHERE NOT granted") > 0,
            "the deletion to wait",
            Patience);
        await write.CommitAsync();

        Assert.Equal(0, await sweep);
        Assert.Equal(1, await LeasesAsync("held"));
    }

    /// <summary>Rows look old at once when the database's clock steps forward. What a silo has seen unchanged for
    /// longer than any lease lasts is old.</summary>
    [PostgresFact]
    public async Task Retention_AfterAStepOfTheDatabasesClock_LeavesHeldLeases()
    {
        await using var silo = await StartAsync();
        var held = (await AcquireAsync(silo, "held")).Grant!;
        await AcquireAsync(silo, "abandoned");
        var clock = new SimClock();
        var kept = PostgresStoreSetup.RetentionOf(new ServerSettings());
        using var retention = new PostgresRetention(
            new PostgresConnections($"{Postgres.Connection};Search Path=lockactors"),
            kept,
            clock,
            NullLogger<PostgresRetention>.Instance);

        await StepAsync("1 day");
        await retention.SweepAsync(CancellationToken.None);
        Assert.Equal((1, 1), (await LeasesAsync("abandoned"), await LeasesAsync("held")));
        Assert.Equal(RenewOutcome.Renewed, (await silo.Service.RenewAsync("held", held.LeaseId, Ttl)).Outcome);
        clock.Advance(kept);
        await StepAsync("1 day");
        await retention.SweepAsync(CancellationToken.None);
        Assert.Equal((0, 1), (await LeasesAsync("abandoned"), await LeasesAsync("held")));

        // To the database it is the same whether its clock goes on or its rows go back.
        Task StepAsync(string by) =>
            Postgres.ExecuteAsync($"UPDATE lockactors.lease SET modified = modified - interval '{by}'");
    }

    /// <summary>Without the row of a revoked lease, its holder's next renewal would restore it.</summary>
    [PostgresTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Retention_ShorterThanAnotherServers_DeletesNoRowThatItNeeds(bool isRecorded)
    {
        await using var silo = await StartAsync();
        await AcquireAsync(silo, "held");
        await AcquireAsync(silo, "revoked");
        Assert.Equal(RevokeOutcome.Revoked, await silo.Service.RevokeAsync("revoked"));
        await Poll.UntilAsync(async () => await RowsAsync("kind = 'retention'") == 1, "the record", Ttl);
        await Postgres.ExecuteAsync($"DELETE FROM lockactors.lease WHERE kind = 'retention' AND NOT {isRecorded}");
        var clock = new SimClock();
        var brief = TimeSpan.FromSeconds(10);
        using var retention = new PostgresRetention(
            new PostgresConnections($"{Postgres.Connection};Search Path=lockactors"),
            brief,
            clock,
            NullLogger<PostgresRetention>.Instance);

        await Postgres.ExecuteAsync("UPDATE lockactors.lease SET modified = modified - interval '20 seconds'");
        await retention.SweepAsync(CancellationToken.None);
        clock.Advance(brief);
        await retention.SweepAsync(CancellationToken.None);

        Assert.Equal(1, await LeasesAsync("held"));
        Assert.Equal(isRecorded ? 1 : 0, await RowsAsync("lock = 'lock/revoked'"));

        Task<long> RowsAsync(string condition) =>
            Postgres.CountAsync($"SELECT count(*) FROM lockactors.lease WHERE {condition}");
    }

    private Task<RunningSilo> StartAsync(
        TimeSpan? commandTimeout = null, string? connection = null) => RunningSilo.StartAsync(
        new SiloSettings(),
        new StoreSettings
        {
            Kind = LeaseStoreKind.Postgres,
            Postgres = connection ?? Postgres.Connection,
            CommandTimeout = commandTimeout ?? TimeSpan.FromSeconds(10),
        });

    private static async Task<AcquireReply> AcquireAsync(RunningSilo silo, LockKey key, TimeSpan wait = default) =>
        await silo.Service.AcquireAsync(
            key, new LockRequest { Id = RequestId.New(), Ttl = Ttl, Wait = wait, OutlivesCall = true });

    /// <summary>How many leases a lock has in the table.</summary>
    private Task<long> LeasesAsync(string key) => Postgres.CountAsync(
        $"""
        SELECT count(*) FROM lockactors.lease WHERE lock = 'lock/{key}'
            AND convert_from(payload, 'UTF8') LIKE '%"Lease":%'
        """);
}
