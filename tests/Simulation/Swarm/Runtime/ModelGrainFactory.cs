using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Orleans.CodeGeneration;
using Orleans.Serialization.Cloning;
using Orleans.Serialization.Serializers;

namespace LockActors.Simulation.Swarm;

/// <summary>Creates the grain references of one process.</summary>
internal sealed class ModelGrainFactory(OrleansProcess process, IServiceProvider services) : IGrainFactory
{
    private readonly Dictionary<(GrainId, Type), GrainReference> _references = [];

    public T GetGrain<T>(string primaryKey, string? grainClassNamePrefix = null)
        where T : IGrainWithStringKey => GetGrain<T>(GrainId.Create(GrainClasses.DefaultTypeOf(typeof(T)), primaryKey));

    public T GetGrain<T>(long primaryKey, string? grainClassNamePrefix = null)
        where T : IGrainWithIntegerKey => GetGrain<T>(
            GrainId.Create(GrainClasses.DefaultTypeOf(typeof(T)), primaryKey.ToString(CultureInfo.InvariantCulture)));

    public T GetGrain<T>(GrainId grainId)
        where T : IAddressable => (T)(object)ReferenceTo(grainId, typeof(T));

    /// <summary>The product only casts such a reference, so any interface will do.</summary>
    public IAddressable GetGrain(GrainId grainId) => ReferenceTo(grainId, typeof(Contracts.ILockGrain));

    public IAddressable GetGrain(GrainId grainId, GrainInterfaceType interfaceType) =>
        ReferenceTo(grainId, interfaceType == Contracts.ClusterFeatures.LockInterface
            ? typeof(Contracts.ILockGrain)
            : GeneratedProxies.Contracts.Single(contract => GeneratedProxies.NameOf(contract) == interfaceType));

    public T CreateObjectReference<T>(IGrainObserver obj)
        where T : IGrainObserver => GetGrain<T>(process.World.Cluster.Observers.Add(process, obj));

    public void DeleteObjectReference<T>(IGrainObserver obj)
        where T : IGrainObserver => process.World.Cluster.Observers.Remove(obj.GetGrainId());

    public GrainReference ReferenceTo(GrainId id, Type contract)
    {
        if (!_references.TryGetValue((id, contract), out var reference))
        {
            var shared = new GrainReferenceShared(
                id.Type,
                GeneratedProxies.NameOf(contract),
                interfaceVersion: 0,
                services.GetRequiredService<IGrainReferenceRuntime>(),
                InvokeMethodOptions.None,
                services.GetRequiredService<CodecProvider>(),
                services.GetRequiredService<CopyContextPool>(),
                services);
            _references[(id, contract)] = reference = GeneratedProxies.Create(contract, shared, id.Key);
        }

        return reference;
    }

    T IGrainFactory.GetGrain<T>(Guid primaryKey, string? grainClassNamePrefix) => throw new NotSupportedException();

    T IGrainFactory.GetGrain<T>(Guid primaryKey, string keyExtension, string? grainClassNamePrefix) =>
        throw new NotSupportedException();

    T IGrainFactory.GetGrain<T>(long primaryKey, string keyExtension, string? grainClassNamePrefix) =>
        throw new NotSupportedException();

    public IGrain GetGrain(Type grainInterfaceType, Guid grainPrimaryKey) => throw new NotSupportedException();

    public IGrain GetGrain(Type grainInterfaceType, long grainPrimaryKey) => throw new NotSupportedException();

    public IGrain GetGrain(Type grainInterfaceType, string grainPrimaryKey) => throw new NotSupportedException();

    public IGrain GetGrain(Type grainInterfaceType, Guid grainPrimaryKey, string keyExtension) =>
        throw new NotSupportedException();

    public IGrain GetGrain(Type grainInterfaceType, long grainPrimaryKey, string keyExtension) =>
        throw new NotSupportedException();

    public IAddressable GetGrain(Type interfaceType, IdSpan grainKey, string grainClassNamePrefix) =>
        throw new NotSupportedException();

    public IAddressable GetGrain(Type interfaceType, IdSpan grainKey) => throw new NotSupportedException();
}
