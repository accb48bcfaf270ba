using LockActors.Contracts;
using Orleans.Metadata;

namespace LockActors.Grains;

/// <summary>Announces in the grain manifest that this silo supports second rows, which locks use when their names
/// collide in a grain storage.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class SecondRowsAttribute : Attribute, IGrainPropertiesProviderAttribute
{
    public void Populate(
        IServiceProvider services, Type grainClass, GrainType grainType, Dictionary<string, string> properties) =>
        properties[ClusterFeatures.SecondRows] = "1";
}
