using System.Collections.Frozen;
using System.Reflection;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Cloning;

namespace LockActors.Simulation.Swarm;

/// <summary>The grain references that Orleans has generated for LockActors. The simulation uses them, because the
/// product relays their requests, and finds its services through them.</summary>
internal static class GeneratedProxies
{
    private static readonly Type[] Classes =
        [.. typeof(ILockGrain).Assembly.GetTypes().Where(static type => type.IsSubclassOf(typeof(GrainReference)))];

    private static readonly FrozenDictionary<Type, ConstructorInvoker> Constructors = Classes.ToFrozenDictionary(
        static proxy => proxy.GetInterfaces().Single(static each => each.Assembly == typeof(ILockGrain).Assembly),
        static proxy => ConstructorInvoker.Create(proxy.GetConstructors().Single()));

    private static readonly FrozenDictionary<Type, GrainInterfaceType> Names = Constructors.Keys.ToFrozenDictionary(
        static contract => contract,
        static contract =>
            contract.GetCustomAttribute<GrainInterfaceTypeAttribute>()?.GetGrainInterfaceType(null!, contract)
            ?? new($"LockActors.{contract.Name}"));

    /// <summary>Creating Orleans' serializer takes longer than a run, so all processes share its copiers.</summary>
    private static readonly ServiceDescriptor[] Copiers = FindCopiers();

    public static void AddTo(IServiceCollection services) => Array.ForEach(Copiers, services.Add);

    public static GrainInterfaceType NameOf(Type contract) => Names[contract];

    public static IEnumerable<Type> Contracts => Constructors.Keys;

    public static GrainReference Create(Type contract, GrainReferenceShared shared, IdSpan key) =>
        (GrainReference)Constructors[contract].Invoke(shared, key);

    private static ServiceDescriptor[] FindCopiers()
    {
        var serializer = new ServiceCollection()
            .AddSerializer(static builder => builder.AddAssembly(typeof(ILockGrain).Assembly))
            .BuildServiceProvider();
        return
        [
            ServiceDescriptor.Singleton(serializer.GetRequiredService<CopyContextPool>()),
            .. Classes.SelectMany(static proxy => proxy.GetFields(BindingFlags.Instance | BindingFlags.NonPublic))
                .Select(static field => field.FieldType).Where(typeof(IDeepCopier).IsAssignableFrom).Distinct()
                .Select(type =>
                    new ServiceDescriptor(type, ActivatorUtilities.GetServiceOrCreateInstance(serializer, type))),
        ];
    }
}
