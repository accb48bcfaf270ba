using LockActors.TestKit;

namespace LockActors.Redis.Tests;

public sealed class ForeignKeysTests
{
    [RedisTheory]
    [InlineData(0, "DEL lock:APP:stream:expiring")]
    [InlineData(0, "HSET lock:APP:hash:permanent item 8")]
    [InlineData(0, "EXPIRE lock:APP:string:expiring 600")]
    [InlineData(0, "PERSIST other:APP:set:expiring")]
    [InlineData(1, "SET {lock:APP:list:expiring}:fence 1")]
    public async Task FindProblems_WhenAKeyIsChangedOrCopied_NamesIt(int master, string command)
    {
        await using var first = await RedisServer.StartAsync(new() { Durable = true });
        await using var second = await RedisServer.StartAsync();
        var keys = await ForeignKeys.SeedAsync([first, second]);
        await first.RestartAsync(keepData: true);
        await ForeignKeys.AssertUntouchedAsync(keys);

        command = command.Replace("APP", $"app-{first.Port}", StringComparison.Ordinal);
        await keys[master].Server.AskAsync(command);

        var problem = Assert.Single(await ForeignKeys.FindProblemsAsync(keys));
        Assert.Contains(command.Split(' ')[1], problem, StringComparison.Ordinal);
    }
}
