using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>One silo whose locks have a clock that stands still until a test tells it to go on.</summary>
public sealed class OneSilo : IAsyncLifetime
{
    public static readonly LockLimits Limits = new() { MaxWaiters = 4 };

    private readonly TestCluster _cluster;

    public OneSilo()
    {
        var builder = PatientCluster.Builder(1);
        builder.AddSiloBuilderConfigurator<Silo>();
        _cluster = builder.Build();
    }

    public IGrainFactory Grains => _cluster.Client;

    public IServiceProvider Services => _cluster.GetSiloServiceProvider();

    /// <summary>The clock of leases and waits. Clients have the system's.</summary>
    public SimClock Clock { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        await _cluster.DeployAsync();
        Clock = (SimClock)Services
            .GetRequiredKeyedService<TimeProvider>(TimeProviderNames.Grains);
    }

    public async Task DisposeAsync()
    {
        await _cluster.StopAllSilosAsync();
        await _cluster.DisposeAsync();
    }

    private sealed class Silo : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder)
        {
            siloBuilder.Services.AddKeyedSingleton<TimeProvider>(
                TimeProviderNames.Grains, static (_, _) => new SimClock());
            siloBuilder.AddLockGrains(options => options.Limits = Limits);
        }
    }
}
