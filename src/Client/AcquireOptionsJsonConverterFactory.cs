using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace LockActors.Client;

/// <summary>Chooses how <see cref="AcquireOptions"/> are serialized. It is public for source-generated serializers, and
/// needs no registration.</summary>
/// <remarks>Only the serializer's own object converter supports references, populating, schemas and contract modifiers.
/// Source-generated code cannot use it, because it would set every option that the JSON omits to zero.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AcquireOptionsJsonConverterFactory : JsonConverterFactory
{
    /// <inheritdoc/>
    public override bool CanConvert(Type typeToConvert) => typeToConvert == typeof(AcquireOptions);

    /// <inheritdoc/>
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return UsesReflection(options)
            ? JsonMetadataServices.CreateObjectInfo<AcquireOptions>(options, new()).Converter
            : new AcquireOptionsJsonConverter();
    }

    private static bool UsesReflection(JsonSerializerOptions options)
    {
        // With a registered converter, a resolver does not call this factory again.
        var probe = new JsonSerializerOptions(options);
        probe.Converters.Insert(0, new AcquireOptionsJsonConverter());
        return options.TypeInfoResolverChain
            .Select(resolver => resolver as DefaultJsonTypeInfoResolver
                ?? resolver.GetTypeInfo(typeof(AcquireOptions), probe)?.OriginatingResolver)
            .FirstOrDefault(static origin => origin is not null) is DefaultJsonTypeInfoResolver;
    }
}
