using LockActors.Client;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>What an acquire and a release of a new key cost, in counts that load does not move. Allocations are counted
/// for the whole process, so no other test runs meanwhile.</summary>
[Collection(nameof(NewKeyCostTests))]
[CollectionDefinition(nameof(NewKeyCostTests), DisableParallelization = true)]
public sealed class NewKeyCostTests : OneRedisTestBase
{
    private const int Workers = 64;
    private const int PairsPerWorker = 40;
    private const double Pairs = Workers * PairsPerWorker;

    /// <summary>The first rounds fill caches, and what earlier tests left running can only add to a round. So the
    /// cheapest round counts.</summary>
    private const int Rounds = 8;

    private static readonly AcquireOptions Options = new() { Wait = TimeSpan.FromMinutes(1) };

    [RedisFact]
    public async Task Pair_OnNewKeysWith64Workers_StaysWithinItsBytesAndCommands()
    {
        await using var client = RedisLocks.Create(new RedisLeaseOptions
        {
            Masters = [$"{Rig.Server.EndPoint},{PatientRedis.Words}"],
            CommandTimeout = TimeSpan.FromSeconds(20),
        });
        var costs = new List<(double Bytes, double Commands)>();
        for (var round = 0; round < Rounds; round++)
        {
            await Plain.ExecuteAsync("CONFIG", "RESETSTAT");
            var before = GC.GetTotalAllocatedBytes(precise: true);
            await RunRoundAsync(client, round).Soon();
            var bytes = GC.GetTotalAllocatedBytes(precise: true) - before;
            costs.Add((bytes / Pairs, (await CommandCounts.ReadAsync(Plain)).Total / Pairs));
        }

        Assert.InRange(costs.Min(static cost => cost.Bytes), 0, 6_500);
        Assert.InRange(costs.Min(static cost => cost.Commands), 2, 2.5);
    }

    private static Task RunRoundAsync(LockClient client, int round) => Task.WhenAll(
        Enumerable.Range(0, Workers).Select(worker => Task.Run(async () =>
        {
            for (var pair = 0; pair < PairsPerWorker; pair++)
            {
                await using var handle = await client.AcquireAsync($"orders/{round}/{worker}/{pair}", Options);
            }
        })));
}
