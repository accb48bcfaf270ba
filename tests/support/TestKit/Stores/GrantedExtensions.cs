using LockActors.Engine;

namespace LockActors.TestKit;

/// <summary>Marks the extensions of granted leases, for tests that cannot see the engine's internals.</summary>
public static class GrantedExtensions
{
    /// <summary>The same extension of an exclusive lease, from the activation that has granted it.</summary>
    public static StoreEffect Of(StoreEffect extension) => extension with { IsGrantedExclusive = true };
}
