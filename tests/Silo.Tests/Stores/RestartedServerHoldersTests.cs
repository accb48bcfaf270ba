using LockActors.Silo.Settings;
using LockActors.TestKit;

namespace LockActors.Silo.Tests;

/// <summary>A restarted server loads the holders of a semaphore from its store.</summary>
public sealed class RestartedServerHoldersTests
{
    private const string Key = "permits";

    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(9);

    [PostgresFact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Lease_InPostgresAfterARestart_HasExactlyItsHolders()
    {
        await using var postgres = await PostgresServer.StartAsync();
        var store = new StoreSettings { Kind = LeaseStoreKind.Postgres, Postgres = postgres.Connection };
        LeaseId staying, released, next;
        await using (var before = await RunningSilo.StartAsync(new SiloSettings(), store))
        {
            staying = await AcquireAsync(before, "staying");
            released = await AcquireAsync(before, "released");
            await before.Service.ReleaseAsync(Key, released);
            next = await AcquireAsync(before, "next");
            await before.StopAsync();
        }

        await using var after = await RunningSilo.StartAsync(new SiloSettings(), store);

        Assert.Equal(RenewOutcome.Lost, (await after.Service.RenewAsync(Key, released, Ttl)).Outcome);
        var shown = await after.Service.GetAsync(Key);
        Assert.Equal(["next", "staying"], shown.Holders.Select(static holder => holder.Name).Order());
        Assert.Equal(RenewOutcome.Renewed, (await after.Service.RenewAsync(Key, staying, Ttl)).Outcome);
        await after.Service.ReleaseAsync(Key, staying);
        await after.Service.ReleaseAsync(Key, next);
        Assert.Equal(LockState.Free, (await after.Service.GetAsync(Key)).State);
    }

    private static async Task<LeaseId> AcquireAsync(RunningSilo silo, string holder)
    {
        var reply = await silo.Service.AcquireAsync(Key, new LockRequest
        {
            Id = RequestId.New(),
            Holder = holder,
            Mode = LockMode.Semaphore,
            Limit = 2,
            Ttl = Ttl,
            Wait = TimeSpan.FromMinutes(1),
        });
        Assert.Equal(LockOutcome.Granted, reply.Outcome);
        return reply.Grant!.LeaseId;
    }
}
