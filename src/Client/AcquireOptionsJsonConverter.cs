using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace LockActors.Client;

/// <summary>Serializes <see cref="AcquireOptions"/> so that unset options stay unset. It is
/// public for source-generated serializers, and needs no registration.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AcquireOptionsJsonConverter : JsonConverter<AcquireOptions>
{
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonTypeInfo<AcquireOptionsJson>> Readers = [];
    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonTypeInfo<AcquireOptionsJson>> Writers = [];

    /// <inheritdoc/>
    public override AcquireOptions Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonSerializer.Deserialize(ref reader, ReaderOf(options)).ToOptions();

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, AcquireOptions value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(value);
        JsonSerializer.Serialize(writer, AcquireOptionsJson.Of(value), WriterOf(options));
    }

    internal static JsonTypeInfo<AcquireOptionsJson> ReaderOf(JsonSerializerOptions application) =>
        Readers.GetValue(application, ContractForReading);

    internal static JsonTypeInfo<AcquireOptionsJson> WriterOf(JsonSerializerOptions application) =>
        Writers.GetValue(application, ContractOf);

    /// <summary>Accepts the names of enum values too. A source-generated context may have written them, which its
    /// options do not show.</summary>
    private static JsonTypeInfo<AcquireOptionsJson> ContractForReading(JsonSerializerOptions application) =>
        ContractOf(new(application)
        {
            Converters =
            {
                new JsonStringEnumConverter<LockMode>(),
                new JsonStringEnumConverter<Renewal>(),
                new JsonStringEnumConverter<LossPolicy>(),
            },
        });

    /// <summary>Keeps the application's naming policy and converters.</summary>
    private static JsonTypeInfo<AcquireOptionsJson> ContractOf(JsonSerializerOptions application) =>
        new AcquireOptionsJsonContext(new(application)).AcquireOptionsJson;
}
