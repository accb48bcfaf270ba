namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>Where a <see cref="ReplaceableLockSilo"/> stores its leases.</summary>
public enum StoreKind
{
    Redis,
    Redlock,
    GrainStorage,
    File,
}
