using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>The helper that tests of failovers stand on.</summary>
public sealed class ReplicatedRedisTests
{
    [RedisFact]
    public async Task FailOver_LosesWhatDidNotReachTheReplica()
    {
        await using var redis = await ReplicatedRedis.StartAsync();
        var (old, next) = (redis.Master, redis.Replica);
        await redis.Master.AskAsync("SET early 1");
        await redis.UntilCaughtUpAsync();

        redis.Path.Cut();
        await redis.Master.AskAsync("SET late 1");
        await redis.FailOverAsync();

        Assert.Equal((next, old), (redis.Master, redis.Replica));
        Assert.Equal("1", await redis.Master.AskAsync("EXISTS early late"));
    }

    [RedisFact]
    public async Task RestartReplica_MakesTheNextFailoverPossible()
    {
        await using var redis = await ReplicatedRedis.StartAsync();
        await redis.Master.AskAsync("SET kept 1");
        await redis.UntilCaughtUpAsync();

        for (var i = 0; i < 2; i++)
        {
            redis.Path.Cut();
            await redis.FailOverAsync();
            await redis.RestartReplicaAsync();
        }

        Assert.Equal("1", await redis.Master.AskAsync("EXISTS kept"));
    }
}
