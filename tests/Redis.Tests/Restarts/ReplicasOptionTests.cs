namespace LockActors.Redis.Tests;

/// <summary>A store refuses a number of replicas that it could not wait for.</summary>
public sealed class ReplicasOptionTests
{
    [Theory]
    [InlineData(-1, 1, "Replicas must be 0 to 15")]
    [InlineData(16, 1, "Replicas must be 0 to 15")]
    [InlineData(1, 3, "needs one Redis")]
    public void Replicas_OutOfRangeOrOnAQuorum_AreRefused(int replicas, int masters, string expected)
    {
        var options = new RedisLeaseOptions
        {
            Masters = [.. Enumerable.Range(1, masters).Select(static number => $"master{number}.invalid")],
            Replicas = replicas,
        };

        Assert.Contains(expected, Assert.Throws<ArgumentException>(options.Validate).Message, StringComparison.Ordinal);
    }
}
