using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>A silo with lock grains and a registered lock client. One request may wait for a lock.</summary>
public sealed class RegisteredClientSilo : IAsyncLifetime
{
    private readonly TestCluster _cluster = PatientCluster.Builder(1).AddSiloBuilderConfigurator<Silo>().Build();

    public IGrainFactory Grains => _cluster.Client;

    public IServiceProvider Services => ((InProcessSiloHandle)_cluster.Primary!).SiloHost.Services;

    public Task InitializeAsync() => _cluster.DeployAsync();

    public async Task DisposeAsync()
    {
        await _cluster.StopAllSilosAsync();
        await _cluster.DisposeAsync();
    }

    private sealed class Silo : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder)
        {
            siloBuilder.AddLockGrains(static options => options.Limits = new() { MaxWaiters = 1 });
            siloBuilder.Services.AddLockClient(static options => options.LocalHandoffTime = TimeSpan.FromHours(1))
                .UseOrleans();
            siloBuilder.Services.AddLockClient("named", static options => options.Holder = "billing").UseOrleans();
        }
    }
}
