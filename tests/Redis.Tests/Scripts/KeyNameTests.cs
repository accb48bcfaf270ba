using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>What the keys of a lock are called in Redis.</summary>
public sealed class KeyNameTests
{
    [RedisTheory]
    [InlineData("plain")]
    [InlineData("with {tag} inside")]
    [InlineData("{}")]
    [InlineData("}{")]
    [InlineData("100%7B")]
    [InlineData("ünï/😀")]
    public async Task Keys_OfOneLock_HashToOneSlotOfACluster(string text)
    {
        await using var rig = await RedisRig.StartAsync(
            options: new RedisServerOptions { ExtraArguments = ["--cluster-enabled", "yes"] });
        var plain = await rig.PlainAsync();
        var keys = new RedisKeys("lock:").Of(text);

        var slots = new List<long>();
        foreach (var key in keys)
        {
            slots.Add((long)await plain.ExecuteAsync("CLUSTER", "KEYSLOT", key));
        }

        Assert.Equal(2, slots.Count);
        Assert.Single(slots.Distinct());
        Assert.NotEqual(keys[0], keys[1]);
    }

    [Fact]
    public void Names_OfDifferentLocks_Differ()
    {
        var keys = new RedisKeys("lock:");
        string[] texts = ["a{b}", "a%7Bb%7D", "a%257Bb%257D", "a}b{", "ab"];

        Assert.Equal(texts.Length, texts.Select(text => keys.NameOf(text)).Distinct().Count());
        Assert.Equal("lock:orders/42", keys.NameOf("orders/42"));
    }
}
