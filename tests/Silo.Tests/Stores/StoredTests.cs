using System.Net;
using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>What the second release stored in PostgreSQL, by Orleans' storage, opens in this one, whole.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StoredTests(PostgresFixture fixture) : IClassFixture<PostgresFixture>, IAsyncLifetime
{
    private const string Release = "58d0167";
    private const string Leases = "leases.sql";
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(10);

    public Task InitializeAsync() => fixture.RenewAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [PostgresFact]
    public async Task Rows_OfAnEarlierRelease_AreItsHoldersUntilTheseReleaseThem()
    {
        // Rows that were not written for long are deleted.
        await fixture.Server.ExecuteAsync(StoredData.Read(Release, Leases));
        await fixture.Server.ExecuteAsync("UPDATE lockactors.lease SET modified = now()");
        await using var silo = await RunningSilo.StartAsync(
            new SiloSettings(),
            new StoreSettings
            {
                Kind = LeaseStoreKind.Postgres,
                Postgres = fixture.Server.Connection,
                CommandTimeout = TimeSpan.FromSeconds(10),
            });
        var service = silo.Service;
        var (held, reentered, released) = (Then("stored/held"), Then("stored/reentered"), Then("stored/released"));

        Assert.Equal(LockOutcome.Busy, (await AcquireAsync(service, "stored/held")).Outcome);
        var holder = (await service.GetAsync("stored/held")).Holder!;
        Assert.Equal(("worker 1|ü", held.Token), (holder.Name, holder.Token));
        Assert.Equal(RenewOutcome.Renewed, (await service.RenewAsync("stored/held", held.Lease, Ttl)).Outcome);
        Assert.Equal(
            new ReleaseReply(ReleaseOutcome.Released),
            await service.ReleaseAsync("stored/held", held.Lease, held.Request));
        Assert.Equal(held.LastToken.Value + 3, await TokenAsync(service, "stored/held"));

        // How often it was taken again is not stored, so one release does not free it.
        Assert.Equal(
            new ReleaseReply(ReleaseOutcome.Released, HoldsLeft: 1),
            await service.ReleaseAsync("stored/reentered", reentered.Lease, reentered.Request));
        Assert.Equal(LockOutcome.Busy, (await AcquireAsync(service, "stored/reentered")).Outcome);

        Assert.Equal(released.LastToken.Value + 1, await TokenAsync(service, "stored/released"));
        await GoOnAsync(silo);
    }

    /// <summary>A client of then, which knows nothing of the upgrade: the server keeps its request ids and scopes in
    /// another form than it sends them.</summary>
    private static async Task GoOnAsync(RunningSilo silo)
    {
        var (then, acquire) = (
            Then("stored/scoped"),
            StoredData.Calls(Release, $"{Leases}.http").Single(static call => call.Path.Contains("scoped")));

        var (status, retried) = await silo.PostAsync(acquire.Path, acquire.Body);
        Assert.True(status == HttpStatusCode.OK && retried.Contains(then.Lease.Reveal()), retried);
        var release = $$"""{"leaseId":"{{then.Lease.Reveal()}}","requestId":"{{then.Request.Reveal()}}"}""";
        Assert.Equal(
            (HttpStatusCode.OK, """{"status":"released","holdsLeft":0}"""),
            await silo.PostAsync("/v1/locks/stored/scoped/release", release));
        Assert.Equal(then.LastToken.Value + 3, await TokenAsync(silo.Service, "stored/scoped"));
    }

    private static StoredGrant Then(string key) => StoredData.Grant(Release, Leases, key);

    private static async Task<long?> TokenAsync(ILockService service, LockKey key) =>
        (await AcquireAsync(service, key)).Grant?.Token.Value;

    private static async Task<AcquireReply> AcquireAsync(ILockService service, LockKey key) =>
        await service.AcquireAsync(key, new LockRequest { Id = RequestId.New(), Ttl = Ttl });
}
