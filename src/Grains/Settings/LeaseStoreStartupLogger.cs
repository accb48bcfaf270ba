using LockActors.Actors;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Grains;

/// <summary>Logs where a starting silo keeps its leases.</summary>
internal sealed class LeaseStoreStartupLogger(IOptions<LockGrainOptions> options, ILoggerFactory logs)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private readonly ILogger _log = logs.CreateLogger("LockActors.Grains");

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(LeaseStoreStartupLogger), ServiceLifecycleStage.First, AnnounceAsync);

    private Task AnnounceAsync(CancellationToken cancellationToken)
    {
        var store = options.Value.Store;
        var description = store switch
        {
            _ when store.Find<IHasKeyPrefix>() is { } keys => $"{keys}, with the key prefix '{keys.KeyPrefix}'",
            NoLeaseStore or GrainStorageLeaseStore or ILeaseStoreHealth { Kind: "file" } => $"{store}",

            // The text of an application's own store may include its password.
            _ => store.GetType().Name,
        };
        _log.StoreInUse(description);
        return Task.CompletedTask;
    }
}
