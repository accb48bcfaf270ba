using LockActors.TestKit;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>Lock grains in an <see cref="InProcessTestCluster"/>.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class InProcessTestClusterTests : TestClusterSuite
{
    protected override async Task<Deployed> BuildAndDeployAsync(
        short silos, IEnumerable<Action<LockGrainOptions>?> calls)
    {
        var builder = PatientCluster.InProcessBuilder(silos);
        foreach (var configure in calls)
        {
            builder.AddLockGrains(configure);
        }

        var cluster = builder.ConfigureSilo(static (_, silo) => ConfigureApplication(silo)).Build();
        await cluster.DeployAsync();
        return new Deployed(
            cluster,
            cluster.Client,
            [.. cluster.Silos.Select(static silo => silo.ServiceProvider)],
            async () => await cluster.StartAdditionalSiloAsync(),
            (silo, isKilled) => isKilled
                ? cluster.KillSiloAsync((InProcessSiloHandle)silo)
                : cluster.StopSiloAsync((InProcessSiloHandle)silo));
    }
}
