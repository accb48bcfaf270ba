using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>The network to Redis drops packets and resets nothing, as a firewall or a machine that lost its power
/// does.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class DroppedPacketTests
{
    private static readonly LockKey Key = "silent";

    [RedisFact]
    public async Task ConnectionThatFellSilent_IsReplaced()
    {
        await using var rig = await RedisRig.StartBehindPathsAsync();
        var service = rig.Service(_ => rig.Usual);
        await service.ReleaseAsync(await service.TakeSoonAsync(Key));

        rig.Paths[0].DropOpenConnections();
        await service.TakeSoonAsync("another");

        Assert.True(await (await rig.PlainAsync()).KeyExistsAsync("lock:another"));
    }

    [RedisFact]
    public async Task PathThatComesBack_IsUsedAgain()
    {
        await using var rig = await RedisRig.StartBehindPathsAsync();

        // So the loss is noticed within 2 s.
        var store = rig.Store(_ => rig.Usual with { Masters = [$"{rig.Paths[0].EndPoint},asyncTimeout=300"] });
        var cause = "";
        await UntilKnownAsync();

        await rig.Paths[0].DropAllAsync();
        await Poll.UntilAsync(
            async () => (cause = (await store.LoadAsync(Key)).Cause ?? "").Contains("onnect", StringComparison.Ordinal),
            () => $"the loss of the connection; the cause is '{cause}'",
            LockRequests.Patience);
        rig.Paths[0].Mend();
        await UntilKnownAsync();

        Task UntilKnownAsync() => Poll.UntilAsync(
            async () => (await store.LoadAsync(Key)).IsKnown, "an answer", LockRequests.Patience);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(1_000)]
    public void Read_MakesALostConnectionRetryEvery250Milliseconds(int failures)
    {
        var options = ConnectionStrings.Read("host:1");

        Assert.Equal(TimeSpan.FromMilliseconds(250), options.HeartbeatInterval);
        Assert.True(options.ReconnectRetryPolicy.ShouldRetry(failures, 250));
    }

    /// <summary>A connection that has fallen silent is replaced after four times as long.</summary>
    [Theory]
    [InlineData("host:1", 1.0, 999)]
    [InlineData("host:1", 2.5, 2_499)]
    [InlineData("host:1", 30.0, 4_999)]
    [InlineData("host:1,asyncTimeout=7000", 1.0, 7_000)]
    [InlineData("host:1, SyncTimeout = 8000", 1.0, 8_000)]
    public void Read_SetsTheTimeLimitThatTheTextDoesNot(string text, double longestCommand, int limit) =>
        Assert.Equal(limit, ConnectionStrings.Read(text, TimeSpan.FromSeconds(longestCommand)).AsyncTimeout);
}
