using LockActors.Client;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Silo.Tests;

public sealed class MissingGrainsTests
{
    [Fact]
    public async Task Acquire_InASiloWithoutLockGrains_NamesTheCall()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleans(static silo => silo.UseLocalhostClustering(FreePorts.Find(1)[0], gatewayPort: 0));
        builder.Services.AddLockClient().UseOrleans();
        using var host = builder.Build();
        await host.StartAsync();

        var error = await Assert.ThrowsAsync<LockUnavailableException>(
            async () => await host.Services.GetRequiredService<ILockClient>().TryAcquireAsync("k"));

        await host.StopAsync();
        Assert.Matches("call AddLockGrains", error.Message);
    }
}
