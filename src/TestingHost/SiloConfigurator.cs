using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Orleans.TestingHost;

namespace LockActors.TestingHost;

/// <summary>Adds lock grains to a silo of a <see cref="TestCluster"/>, which creates its configurators by type name and
/// passes them nothing but its configuration.</summary>
internal sealed class SiloConfigurator : ISiloConfigurator
{
    private const string Section = "LockActors.TestingHost";

    /// <summary>The state of each test cluster. Its key is the very string that the cluster's configuration holds, so
    /// an entry is collected with its cluster, and not before.</summary>
    private static readonly ConditionalWeakTable<string, TestClusterLockState> Clusters = [];

    public static void Register(IConfigurationBuilder configuration, TestClusterLockState locks)
    {
        var id = Guid.NewGuid().ToString();
        Clusters.Add(id, locks);

        // The number keeps several calls of AddLockGrains in their order.
        configuration.AddInMemoryCollection([new($"{Section}:{configuration.Sources.Count}", id)]);
    }

    public void Configure(ISiloBuilder siloBuilder)
    {
        foreach (var entry in siloBuilder.Configuration.GetSection(Section).GetChildren())
        {
            if (entry.Value is not { } id || !Clusters.TryGetValue(id, out var locks))
            {
                throw new OrleansConfigurationException(
                    "TestClusterBuilder.AddLockGrains() keeps leases in the memory of the test's process, which this "
                    + "silo cannot reach. For silos in other processes, call AddLockGrains() and AddRedisLeaseStore() "
                    + "in an ISiloConfigurator instead.");
            }

            locks.AddTo(siloBuilder);
        }
    }
}
