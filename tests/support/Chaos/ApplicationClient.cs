using LockActors.Client.Orleans;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace LockActors.Chaos;

/// <summary>An Orleans client with the default settings, which runs until its process ends.</summary>
internal static class ApplicationClient
{
    /// <summary>The line that it prints for each switch to standbys.</summary>
    public const string Switched = "switched to standbys";

    /// <param name="registers">Whether it calls <c>AddOrleansLockService</c>, which standbys must not need.</param>
    public static async Task<ILockService> ConnectAsync(string membership, string clusterId, bool registers)
    {
        var host = await new HostBuilder()
            .ConfigureLogging(static logging => logging.AddProvider(new WarningEvents(PrintSwitch)))
            .UseOrleansClient(client =>
            {
                client.UseRedisClustering(membership);
                client.Configure<ClusterOptions>(
                    options => (options.ClusterId, options.ServiceId) = (clusterId, "lockactors"));
                if (registers)
                {
                    client.Services.AddOrleansLockService();
                }
            })
            .StartAsync();
        return registers
            ? host.Services.GetRequiredService<ILockService>()
            : new OrleansLockService(host.Services.GetRequiredService<IGrainFactory>());
    }

    private static void PrintSwitch(int id, string text, IReadOnlyDictionary<string, object?> fields)
    {
        if (id == Fleet.StandbysInUse)
        {
            Console.WriteLine(Switched);
        }
    }
}
