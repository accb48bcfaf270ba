using LockActors.TestKit;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>What the log says of a Redis that answers reads and refuses writes.</summary>
public sealed class RefusedWriteTests
{
    private const string Replica = "it is a replica now and refuses writes (READONLY)";

    [Theory]
    [InlineData("READONLY You can't write against a read only replica.", Replica)]
    [InlineData("@user_script: 12: -READONLY You can't write against a read only replica.\r\n", Replica)]
    [InlineData("@user_script: 12: -OOM command not allowed\r\n", "OOM command not allowed")]
    public async Task Refusal_InTheWordsOfRedis6Or7_IsLoggedOnceUntilAWriteChangesSomething(string error, string cause)
    {
        using var log = new LogLines(LogLevel.Information);

        // It never connects.
        var options = new RedisLeaseOptions { Masters = ["127.0.0.1:1"], YoungMasters = YoungMasters.Allow };
        await using var master = new RedisMaster(options, new SimClock(), log);
        var (commands, lease) = (new RedisCommands(options), LeaseWrites.Of(1));
        var done = RedisResult.Create([(RedisValue)1, 0, 0]);
        for (var i = 0; i < 2; i++)
        {
            Answer(commands.Place("key", lease), RedisResult.Create([(RedisValue)error]));
            Answer(commands.Extend("key", lease, MissingLeasePolicy.Refuse), done);
            Answer(commands.Remove("key", lease.Lease, TimeSpan.MaxValue), RedisResult.Create([(RedisValue)4, 0, 0]));
        }

        Assert.Contains($"{master.Name}: {cause}.", Assert.Single(log.All), StringComparison.Ordinal);
        Answer(commands.Place("key", lease), done);
        Assert.Contains("accepts commands again", log.All.Last(), StringComparison.Ordinal);

        void Answer(LeaseCommand command, RedisResult result)
        {
            master.Changes.Begin();
            master.OnReply(new AwaitedCall<int>(master, command, options.CommandTimeout, static (_, _) => 0), result);
        }
    }
}
