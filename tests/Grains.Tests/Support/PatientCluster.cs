using LockActors.TestKit;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>Builds test clusters that start on a busy machine too. Orleans forces full garbage collections whenever a
/// silo starts, which pause all clusters in the process. If a pause outlasts the 5 s that a handshake has by default,
/// the other silo keeps the abandoned in-memory connection, and its replies are lost for good.</summary>
internal static class PatientCluster
{
    /// <summary>With the default of a million, each silo allocates 18 MB that every full collection scans.</summary>
    private const int CachedLocations = 10_000;

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromMinutes(2);

    public static TestClusterBuilder Builder(short silos) => new TestClusterBuilder(silos)
        .AddSiloBuilderConfigurator<Patience>()
        .AddClientBuilderConfigurator<Patience>();

    public static InProcessTestClusterBuilder InProcessBuilder(short silos) =>
        new InProcessTestClusterBuilder(silos).ConfigureHost(static host => BePatient(host.Services));

    public static void BePatient(IServiceCollection services) => services
        .Configure<ConnectionOptions>(static options => options.OpenConnectionTimeout = HandshakeTimeout)
        .Configure<GrainDirectoryOptions>(static options => options.CacheSize = CachedLocations)
        .AddSingleton(NewGuardWithStoppedClock);

    /// <summary>A silo that notices a pause of the machine makes its grants provisional for 2 s, if the clocks of their
    /// callers differ from its own, as a test's clocks do.</summary>
    private static SiloPauseGuard NewGuardWithStoppedClock(IServiceProvider services) => new(
        services.GetRequiredService<IMembershipTable>(),
        services.GetRequiredService<ILocalSiloDetails>(),
        new SimClock());

    private sealed class Patience : ISiloConfigurator, IClientBuilderConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder) => BePatient(siloBuilder.Services);

        public void Configure(IConfiguration configuration, IClientBuilder clientBuilder) =>
            BePatient(clientBuilder.Services);
    }
}
