using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Client.Orleans;

/// <summary>Finds the lock client for a lock grain reference. There is one for each Orleans client or silo.</summary>
internal static class GrainLockClientRegistry
{
    private static readonly ConditionalWeakTable<IServiceProvider, Lazy<ILockClient>> Clients = [];

    /// <exception cref="ArgumentException">The grain is not a reference created by Orleans.</exception>
    public static ILockClient Of(ILockGrain grain)
    {
        if (grain is null)
        {
            throw new ArgumentNullException(
                nameof(grain),
                "The lock grain is null. If the IGrainFactory is a mock, let it return FakeLocks.GetGrain(key) of the "
                + "package LockActors.TestingHost.");
        }

        if (grain is IFakeLockGrain fake)
        {
            return fake.Client;
        }

        if (GrainReferenceServices.Of(grain) is not { } application)
        {
            throw new ArgumentException(
                "The lock grain must come from GetGrain<ILockGrain>(key). AcquireAsync is an extension method, which a "
                + "mock cannot replace. In a unit test, use FakeLocks.GetGrain(key) of the package "
                + "LockActors.TestingHost.",
                nameof(grain));
        }

        return Clients.GetValue(application, static services => new(() => Find(services))).Value;
    }

    /// <summary>A registered client with another transport would acquire a different lock, so only its options are
    /// reused.</summary>
    private static ILockClient Find(IServiceProvider services) =>
        services.GetService<ILockService>()?.Find<OrleansLockService>() is not null
        && services.GetService<ILockClient>() is { } known
            ? known
            : Create(services);

    private static LockClient Create(IServiceProvider services)
    {
        var time = services.GetService<TimeProvider>();
        var service = OrleansLockService.CreateFor(services);
        var client = new LockClient(
            service,
            services.GetService<IOptions<LockClientOptions>>()?.Value,
            time,
            services.GetService<ILogger<LockClient>>(),
            services.GetService<IMeterFactory>());
        services.GetService<IHostApplicationLifetime>()?.ApplicationStopped.Register(() =>
        {
            client.Dispose();
            service.Dispose();
        });
        return client;
    }
}
