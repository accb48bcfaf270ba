using LockActors.Actors;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace LockActors.Grains.Tests;

/// <summary>An application's test replaces the lease store of its silo.</summary>
public sealed class StoreReplacementTests
{
    [Fact]
    public void ReplaceLeaseStoreWithMemory_InASilo_NeverCreatesTheRegisteredStore()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(static silo => silo.UseLocalhostClustering().AddLockGrains());
        builder.Services.AddSingleton<ILeaseStore>(static _ => throw new InvalidOperationException("It is created."));

        builder.Services.ReplaceLeaseStoreWithMemory();

        using var host = builder.Build();
        Assert.Same(NoLeaseStore.Instance, host.Services.GetRequiredService<IOptions<LockGrainOptions>>().Value.Store);
    }
}
