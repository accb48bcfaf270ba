using System.ComponentModel.DataAnnotations;
using LockActors.Monitoring;
using System.Net;

namespace LockActors.Silo.Settings;

/// <summary>All settings of the server. docs/reference/SETTINGS.md lists them.</summary>
internal sealed record ServerSettings : IValidatableObject
{
    /// <summary>The HTTP endpoint.</summary>
    public HttpSettings Http { get; init; } = new();

    /// <summary>Which clients may use the server.</summary>
    public AuthSettings Auth { get; init; } = new();

    public AuditSettings Audit { get; init; } = new();

    public LogSettings Log { get; init; } = new();

    /// <summary>Where leases are kept.</summary>
    public StoreSettings Store { get; init; } = new();

    /// <summary>The limits of the lock service.</summary>
    public LockLimits Limits { get; init; } = new();

    public MetricsSettings Metrics { get; init; } = new();

    public DrainSettings Drain { get; init; } = new();

    /// <summary>How this silo takes part in its cluster.</summary>
    public SiloSettings Silo { get; init; } = new();

    /// <summary>Whether to run a shop whose order grains take locks, to populate the dashboard. Default:
    /// false.</summary>
    public bool Demo { get; init; }

    /// <summary>Whether to run the demo with some orders that abandon their lock. Default: false.</summary>
    public bool DemoCrashes { get; init; }

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (SettingChecks.Range("Metrics", () => ListedKeyFamilies.Validate(Metrics.KeyFamilies)) is { } families)
        {
            yield return families;
        }

        if (SettingChecks.Range("Limits", Limits.Validate) is { } limits)
        {
            yield return limits;
        }
        else if (Store.Masters.Count > 0
            && SettingChecks.Range("Store", Store.ToRedisOptions(Limits).Validate) is { } store)
        {
            yield return store;
        }

        if (!IPAddress.IsLoopback(Http.Address) && !Auth.HasKeys && !Auth.Open)
        {
            yield return new(
                $"is '{Http.Address}'; it must be a loopback address as long as there is no API key: "
                    + "create one with 'lockctl key new' and put its line into Auth:KeyFile or Auth:Keys; --open "
                    + "(Auth:Open) allows every client",
                ["Http:Address"]);
        }

        foreach (var contradiction in ValidateCluster())
        {
            yield return contradiction;
        }
    }

    private IEnumerable<ValidationResult> ValidateCluster()
    {
        var isAnotherSilosPartner = Silo.Clustering == ClusteringKind.Localhost
            && Silo.PrimaryEndPoint is { } primary
            && !primary.Equals(new IPEndPoint(Silo.AdvertisedAddress, Silo.SiloPort));
        if (Store.EffectiveKind is LeaseStoreKind.None or LeaseStoreKind.File && isAnotherSilosPartner)
        {
            // Without a shared store, two silos could grant the same lock.
            yield return new(
                "makes this one of several silos, which need a store (--store redis --redis HOST:PORT)",
                ["Silo:Primary"]);
        }

        var isInRedis = Store.EffectiveKind is LeaseStoreKind.Redis or LeaseStoreKind.Redlock;
        if (!Silo.IsAlone && isInRedis && Store.Masters.Count == 0)
        {
            // Each silo would start a Redis of its own, and they would not exclude each other.
            yield return new("needs Store:Masters (--redis) when there are several silos", ["Store:Kind"]);
        }
    }
}
