using LockActors.Contracts;
using LockActors.Redis;
using Microsoft.Extensions.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>Binders and serializers take properties in the order of their declarations, as in release 0.9.</summary>
public sealed class MemberOrderTests
{
    [Fact]
    public void Bind_OfAHolderAndItsFormerName_TakesTheFormerName()
    {
        var settings = new ConfigurationBuilder().AddCommandLine(["--Holder=holder", "--Owner=owner"]).Build();

        Assert.Equal("owner", settings.Get<AcquireCall>()!.Holder);
        Assert.Equal("owner", settings.Get<LockQueryView>()!.Holder);
    }

    [Fact]
    public void ToString_OfRedisOptions_BeginsWithTheMasters() =>
        Assert.StartsWith("RedisLeaseOptions { Masters", $"{new RedisLeaseOptions()}", StringComparison.Ordinal);
}
