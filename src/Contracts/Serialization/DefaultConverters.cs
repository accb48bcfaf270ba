using Orleans.Serialization.Codecs;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.Serializers;

namespace LockActors.Contracts;

/// <summary>Registers Orleans converters, each only for a type that the application does not serialize itself.
/// </summary>
/// <remarks>An application may have stored and sent values with a converter of its own, and must still be able to read
/// them. Orleans uses what is registered last, so a converter or codec that comes later wins too.</remarks>
/// <param name="converters">The converter classes, each for one type.</param>
internal abstract class DefaultConverters(params Type[] converters) : TypeManifestProviderBase
{
    protected override void ConfigureInner(TypeManifestOptions options)
    {
        var withCodec = options.Serializers.Concat(options.FieldCodecs)
            .SelectMany(static codec =>
                Implemented(codec, typeof(IFieldCodec<>), typeof(IBaseCodec<>), typeof(IValueSerializer<>)))
            .Select(static arguments => arguments[0])
            .ToHashSet();
        var conversions = options.Converters.SelectMany(ConversionsOf).ToList();
        foreach (var converter in converters)
        {
            var type = ConversionsOf(converter).Single()[0];
            if (withCodec.Contains(type))
            {
                continue;
            }

            if (!conversions.Exists(conversion => conversion[0] == type))
            {
                options.AddConverter(converter);
            }

            if (CodecOf(type, converter) is { } codec)
            {
                options.AddSerializer(codec);
            }
        }
    }

    /// <summary>Returns the codec that a type needs beside its converter, if any.</summary>
    /// <param name="converter">Our converter for the type, whether or not the application has its own.</param>
    protected virtual Type? CodecOf(Type type, Type converter) => null;

    private static IEnumerable<Type[]> ConversionsOf(Type converter) => Implemented(converter, typeof(IConverter<,>));

    /// <summary>Returns the type arguments of each of the generic interfaces that a type implements.</summary>
    private static IEnumerable<Type[]> Implemented(Type type, params Type[] interfaces) => type.GetInterfaces()
        .Where(found => found.IsGenericType && interfaces.Contains(found.GetGenericTypeDefinition()))
        .Select(static found => found.GenericTypeArguments);
}
