using LockActors.Contracts;
using Orleans.Metadata;

namespace LockActors.Grains;

/// <summary>Announces in the grain manifest that this silo keeps the holds of re-entrancy scopes in the store, and
/// frees no lock that has a hold there. The standbys of release 0.10 refuse re-entries beside a silo without it.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class StoredHoldsAttribute : Attribute, IGrainPropertiesProviderAttribute
{
    public void Populate(
        IServiceProvider services, Type grainClass, GrainType grainType, Dictionary<string, string> properties) =>
        properties[ClusterFeatures.StoredHolds] = "1";
}
