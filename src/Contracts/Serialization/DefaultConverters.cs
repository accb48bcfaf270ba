using Orleans.Serialization.Configuration;

namespace LockActors.Contracts;

/// <summary>Registers Orleans converters, each only if the application has none for the same type.</summary>
/// <remarks>An application may have stored and sent values with a converter of its own, before a release of LockActors
/// had one. Orleans uses the converter that is registered last, so one that comes later wins too.</remarks>
/// <param name="converters">The converter classes, each for one type.</param>
internal abstract class DefaultConverters(params Type[] converters) : TypeManifestProviderBase
{
    protected override void ConfigureInner(TypeManifestOptions options)
    {
        var converted = options.Converters.SelectMany(TypesConvertedBy).ToHashSet();
        foreach (var converter in converters.Where(converter => !converted.Overlaps(TypesConvertedBy(converter))))
        {
            options.AddConverter(converter);
        }
    }

    private static IEnumerable<Type> TypesConvertedBy(Type converter) => converter.GetInterfaces()
        .Where(static type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IConverter<,>))
        .Select(static type => type.GenericTypeArguments[0]);
}
