using System.Net;
using LockActors.Client;
using LockActors.Hosting;
using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace LockActors.Server.Tests.Embedding;

/// <summary>A lock server's hosted service does not change when the application's services stop.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class StopOrderTests
{
    [Fact]
    public async Task Holder_ThatIsRegisteredBeforeTheLockServerAndOrleans_ReleasesItsLock()
    {
        var ports = FreePorts.Find(2);
        var cluster = Host.CreateEmptyApplicationBuilder(null);
        cluster.UseOrleans(silo => silo.UseLocalhostClustering(ports[0], ports[1]).AddLockGrains());
        cluster.Services.Configure<ConnectionOptions>(BePatient).AddOrleansLockService();
        using var silo = cluster.Build();
        await silo.StartAsync();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddHostedService<Leader>().AddLockServer();
        builder.UseOrleansClient(client => client.UseLocalhostClustering(ports[1]));
        builder.Services.Configure<ConnectionOptions>(BePatient).AddLockClient().UseOrleans();
        await using var app = builder.Build();
        await app.StartAsync();
        await app.Services.GetServices<IHostedService>().OfType<Leader>().Single().Elected.Task.Soon();

        await app.StopAsync().Soon();

        Assert.Equal(LockState.Free, (await silo.Services.GetRequiredService<ILockService>().GetAsync("leader")).State);
        await silo.StopAsync();
    }

    private static void BePatient(ConnectionOptions options) => options.OpenConnectionTimeout = TimeSpan.FromMinutes(2);

    private sealed class Leader(ILockClient locks) : LockBackgroundService(locks, "leader")
    {
        public TaskCompletionSource Elected { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken)
        {
            Elected.TrySetResult();
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }
    }
}
