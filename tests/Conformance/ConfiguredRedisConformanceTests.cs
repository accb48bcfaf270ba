using LockActors.Client;
using LockActors.Redis;
using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>The suite on one Redis, with another database, key prefix and client defaults than usual.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ConfiguredRedisConformanceTests(RedisFixture redis) : ConformanceSuite, IClassFixture<RedisFixture>
{
    private protected override bool HasUpgrades => false;

    protected override Task<ServiceUnderTest> StartAsync()
    {
        Skip.If(RedisServer.WhyMissing is not null, RedisServer.WhyMissing);
        return Task.FromResult<ServiceUnderTest>(new RedisSubject([redis.EndPoints[0]], Configure)
        {
            ClientDefaults = new()
            {
                Ttl = TimeSpan.FromMinutes(3),
                Wait = TimeSpan.Zero,
                MaxHold = TimeSpan.FromHours(1),
                LossPolicy = LossPolicy.Continue,
            },
        });
    }

    private static RedisLeaseOptions Configure(RedisLeaseOptions options) => options with
    {
        Masters = [$"{options.Masters[0]},defaultDatabase=5"],
        KeyPrefix = "Shop[1]/",
        ShortFences = true,
    };
}
