using LockActors.Client.Orleans;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>The only silo with lock grains stops, and another starts later, so that no grain migrates. The store is the
/// application's own, which does not record holders.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class RestartedSiloTests
{
    [Fact]
    public async Task Release_AfterTheRestart_SaysWhetherTheLockIsFree()
    {
        var ttl = TimeSpan.FromMinutes(9);
        var store = new SharedLeaseStore(TimeProvider.System) { RecordsHolders = false };
        await using var cluster = await ApplicationCluster.StartAsync(
            [false, true], silo => silo.Configure<LockGrainOptions>(options => options.Store = store));
        using var service = new OrleansLockService(
            cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>());
        var grants = new Dictionary<LockMode, LockGrant>();
        foreach (var mode in (LockMode[])[LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore])
        {
            var limit = mode == LockMode.Semaphore ? 2 : 0;
            var request = new LockRequest { Id = RequestId.New(), Mode = mode, Limit = limit, Ttl = ttl };
            grants[mode] = (await service.AcquireAsync($"{mode}", request)).Grant!;
        }

        await cluster.StopAsync(cluster.Silos[1]);
        await cluster.AddSiloAsync(hostsLocks: true);

        foreach (var (mode, grant) in grants)
        {
            ReleaseReply reply = default;
            await Poll.UntilAsync(
                async () => (reply = await service.ReleaseAsync(grant.Key, grant.LeaseId)).Outcome
                    != ReleaseOutcome.Unavailable,
                "the new silo",
                ApplicationCluster.Patience);

            Assert.Equal(ReleaseOutcome.Released, reply.Outcome);
            Assert.Equal(mode != LockMode.Exclusive, (await service.GetAsync(grant.Key)).State == LockState.Held);
            Assert.Equal(mode != LockMode.Exclusive, ReleaseAnswer.Of(reply).ToReply().StaysHeldFor > ttl / 2);
        }
    }
}
