using System.Net;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace LockActors.Grains.Tests;

/// <summary>Builds the host of an application's own silo, with a lock client and its health check.</summary>
internal static class SiloHost
{
    /// <param name="membership">The Redis of the membership table. Default: development clustering.</param>
    public static IHost Build(LogLines log, Action<ISiloBuilder> configure, RedisServer? membership = null)
    {
        var port = FreePorts.Find(1)[0];
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(log).AddFilter(
            static (category, _) => category!.StartsWith("LockActors", StringComparison.Ordinal));
        builder.UseOrleans(silo =>
        {
            silo.ConfigureEndpoints(IPAddress.Loopback, port, gatewayPort: 0);
            PatientCluster.BePatient(silo.Services);
            configure(membership is null
                ? silo.UseDevelopmentClustering(new IPEndPoint(IPAddress.Loopback, port))
                : silo.UseRedisClustering($"{membership.EndPoint},{PatientRedis.Words}"));
        });
        builder.Services.AddLockClient().UseOrleans();
        builder.Services.AddHealthChecks().AddLockClientCheck(timeout: ChildProcess.Patience);
        return builder.Build();
    }
}
