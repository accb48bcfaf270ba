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
    private const double MaxBytes = 6_500;
    private const double MaxCommands = 2.5;

    /// <summary>Cold caches, code that is not optimized yet and what earlier tests left running can only add to a
    /// round. So rounds go on until one is within the bounds.</summary>
    private const int MaxRounds = 40;

    private static readonly AcquireOptions Options = new() { Wait = TimeSpan.FromMinutes(1) };

    [RedisFact]
    public async Task Pair_OnNewKeysWith64Workers_StaysWithinItsBytesAndCommands()
    {
        await using var client = RedisLocks.Create(new RedisLeaseOptions
        {
            Masters = [$"{Rig.Server.EndPoint},{PatientRedis.Words}"],
            CommandTimeout = TimeSpan.FromSeconds(20),
        });
        var bytes = double.MaxValue;
        var commands = double.MaxValue;
        for (var round = 0; round < MaxRounds && (bytes > MaxBytes || commands > MaxCommands); round++)
        {
            await Plain.ExecuteAsync("CONFIG", "RESETSTAT");
            var before = GC.GetTotalAllocatedBytes(precise: true);
            await RunRoundAsync(client, round).Soon();
            bytes = (GC.GetTotalAllocatedBytes(precise: true) - before) / Pairs;
            commands = (await CommandCounts.ReadAsync(Plain)).Total / Pairs;
        }

        Assert.InRange(bytes, 0, MaxBytes);
        Assert.InRange(commands, 2, MaxCommands);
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
