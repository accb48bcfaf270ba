using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>The suite of <see cref="RedisConformanceTests"/> on Garnet in transaction mode.</summary>
/// <param name="server">The server.</param>
[Trait(TestLength.Name, TestLength.Long)]
public sealed class GarnetConformanceTests(GarnetConformanceTests.Fixture server)
    : ConformanceSuite, IClassFixture<GarnetConformanceTests.Fixture>
{
    private protected override bool HasUpgrades => false;

    /// <inheritdoc/>
    protected override Task<ServiceUnderTest> StartAsync() => server.StartServiceAsync();

    public sealed class Fixture() : OtherServerFixture(RedisProduct.Garnet);
}
