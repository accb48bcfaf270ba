using LockActors.TestKit;

namespace LockActors.Processes;

/// <summary>An application that blocks all threads of the pool. It does so in a process of its own.</summary>
public sealed class StarvedPoolTests
{
    [Fact]
    public async Task Locks_WhileThePoolIsBlocked_AreRenewedAndEndInTime()
    {
        using var process = new ChildProcess("LockActors.ClientProcess", "starved-pool");

        Assert.Equal("True", await process.HearAsync("over "));
        Assert.Equal("True", await process.HearAsync("held "));
    }

    [RedisFact]
    public async Task Lock_InRedisWhileThePoolIsBlocked_IsReportedLost()
    {
        await using var redis = await RedisServer.StartAsync();
        using var process = new ChildProcess(
            "LockActors.ClientProcess", "starved-pool", $"{redis.EndPoint},{PatientRedis.Words}");

        Assert.Equal("True", await process.HearAsync("lost "));
    }
}
