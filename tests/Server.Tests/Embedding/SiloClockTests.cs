using System.Net;
using LockActors.Client.Http;
using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LockActors.Server.Tests.Embedding;

/// <summary>A lock server in a silo whose grains have their own clock.</summary>
public sealed class SiloClockTests
{
    [Fact]
    public async Task Replies_AfterTheGrainsClockHasAdvanced_AreValidForAtMostTheTtl()
    {
        var (clock, ttl) = (new SimClock(), TimeSpan.FromMinutes(5));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.UseOrleans(static silo => silo.UseLocalhostClustering(FreePorts.Find(1)[0], 0).AddLockGrains());
        builder.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, clock);
        builder.Services.AddOrleansLockService().AddLockServer();
        await using var app = builder.Build();
        app.MapLockServer();
        await app.StartAsync();
        clock.Pause(TimeSpan.FromHours(1));
        using var service = new HttpLockService(new Uri(app.Urls.First()));

        var grant = (await service.AcquireAsync("k", new() { Id = RequestId.New(), Ttl = ttl, Wait = ttl })).Grant!;
        var renewal = await service.RenewAsync("k", grant.LeaseId, ttl);
        var batch = await service.RenewManyAsync([new("k", grant.LeaseId, ttl)]);

        Assert.All([grant.ValidFor, renewal.ValidFor, batch[0].ValidFor], valid => Assert.InRange(valid, default, ttl));
        await app.StopAsync();
    }
}
