using LockActors.TestKit;
using Microsoft.Extensions.Configuration;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>Lock grains in a <see cref="TestCluster"/>.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class TestClusterTests : TestClusterSuite
{
    /// <summary>With a store of its own, such a silo would grant locks that other silos have granted.</summary>
    [Fact]
    public async Task CreateSilo_WithTheConfigurationThatAnotherProcessGets_SaysWhatToDo()
    {
        await using var cluster = new TestClusterBuilder().AddLockGrains().Build();
        var configuration = new ConfigurationBuilder();
        cluster.ConfigurationSources.ToList().ForEach(source => configuration.Add(source));
        var sent = TestClusterHostFactory.SerializeConfiguration(configuration.Build());

        var error = Assert.Throws<OrleansConfigurationException>(
            () => TestClusterHostFactory.CreateSiloHost("silo", TestClusterHostFactory.DeserializeConfiguration(sent)));

        Assert.Contains("AddRedisLeaseStore", error.Message, StringComparison.Ordinal);
    }

    protected override async Task<Deployed> BuildAndDeployAsync(
        short silos, IEnumerable<Action<LockGrainOptions>?> calls)
    {
        var builder = PatientCluster.Builder(silos);
        foreach (var configure in calls)
        {
            builder.AddLockGrains(configure);
        }

        var cluster = builder.AddSiloBuilderConfigurator<Application>().Build();
        await cluster.DeployAsync();
        return new Deployed(
            cluster,
            cluster.Client,
            [.. cluster.Silos.Select(silo => cluster.GetSiloServiceProvider(silo.SiloAddress))],
            () => cluster.StartAdditionalSiloAsync(),
            (silo, isKilled) => isKilled ? cluster.KillSiloAsync(silo) : cluster.StopSiloAsync(silo));
    }

    private sealed class Application : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder) => ConfigureApplication(siloBuilder);
    }
}
