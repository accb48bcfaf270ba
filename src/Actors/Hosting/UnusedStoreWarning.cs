using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace LockActors.Actors;

/// <summary>Warns if a lock service keeps its leases in memory, although the application has set up half of a store.
/// It reads the registrations, because no code of that store's package runs in such an application.</summary>
internal sealed partial class UnusedStoreWarning(IServiceCollection services)
{
    private static readonly Dictionary<string, string> CallsByOptionsType = new()
    {
        ["LockActors.Redis.RedisLeaseOptions"] = "AddRedisLeaseStore or UseRedis",
        ["LockActors.Sqlite.FileLeaseOptions"] = "UseFile",
        ["LockActors.Grains.GrainStorageOptions"] = "AddLockGrains().StoreIn",
    };

    public static void AddTo(IServiceCollection services) => services.TryAddSingleton(new UnusedStoreWarning(services));

    /// <param name="lockService">The method that registered the lock service.</param>
    public void Log(ILoggerFactory logs, string lockService)
    {
        var log = logs.CreateLogger<NoLeaseStore>();
        var stores = KeysOf<ILeaseStore>();
        if (stores.Contains(null))
        {
            // The application has registered memory as its store.
            return;
        }

        foreach (var name in stores.Except(KeysOf<ILockService>()))
        {
            NamedStoreUnused(log, lockService, name);
        }

        foreach (var options in stores.Count == 0 ? ConfiguredOptionsTypes() : [])
        {
            if (CallsByOptionsType.TryGetValue(options.FullName ?? "", out var call))
            {
                StoreNotAdded(log, lockService, options.Name, call);
            }
        }
    }

    private List<object?> KeysOf<T>() =>
        [.. services.Where(static one => one.ServiceType == typeof(T)).Select(static one => one.ServiceKey)];

    /// <summary>The options types that the application has configured. Their registrations are matched by name, because
    /// this package does not depend on Microsoft.Extensions.Options.</summary>
    private IEnumerable<Type> ConfiguredOptionsTypes() => services
        .Where(static one => one.ServiceType.Name is "IConfigureOptions`1" or "IPostConfigureOptions`1")
        .SelectMany(static one => one.ServiceType.GenericTypeArguments)
        .Distinct();

    [LoggerMessage(5020, LogLevel.Warning,
        "{LockService} keeps its leases in memory, so other processes can hold the same locks. Configuring {Options} "
        + "adds no store: call {Call}.", EventName = nameof(StoreNotAdded))]
    private static partial void StoreNotAdded(ILogger log, string lockService, string options, string call);

    [LoggerMessage(5021, LogLevel.Warning,
        "{LockService} keeps its leases in memory, so other processes can hold the same locks. The store '{Name}' "
        + "serves only a lock client of that name, and there is none: call AddRedisLeaseStore without a name.",
        EventName = nameof(NamedStoreUnused))]
    private static partial void NamedStoreUnused(ILogger log, string lockService, object? name);
}
