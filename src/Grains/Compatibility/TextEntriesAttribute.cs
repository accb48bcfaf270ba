using LockActors.Contracts;
using Orleans.Metadata;

namespace LockActors.Grains;

/// <summary>Announces in the grain manifest that this silo reads the <see cref="EntryValues"/> as text.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class TextEntriesAttribute : Attribute, IGrainPropertiesProviderAttribute
{
    public void Populate(
        IServiceProvider services, Type grainClass, GrainType grainType, Dictionary<string, string> properties) =>
        properties[ClusterFeatures.TextEntries] = "1";
}
