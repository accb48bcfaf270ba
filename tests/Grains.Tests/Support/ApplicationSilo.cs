using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>A silo with lock grains and JSON grain storage, and its client. Neither has registered a lock client.
/// </summary>
public sealed class ApplicationSilo : IAsyncLifetime
{
    private readonly TestCluster _cluster = PatientCluster.Builder(1).AddSiloBuilderConfigurator<Silo>().Build();

    public IGrainFactory Grains => _cluster.Client;

    public IServiceProvider Services => _cluster.GetSiloServiceProvider();

    public ICallerGrain NewCaller() => Grains.GetGrain<ICallerGrain>($"{Guid.NewGuid()}");

    public Task InitializeAsync() => _cluster.DeployAsync();

    public async Task DisposeAsync()
    {
        await _cluster.StopAllSilosAsync();
        await _cluster.DisposeAsync();
    }

    private sealed class Silo : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder) => siloBuilder.AddMemoryGrainStorageAsDefault().AddLockGrains();
    }
}
