using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace LockActors.Client;

/// <summary>Serializes one option as <see cref="AcquireOptionsJsonConverter"/> does: null means unset, and an enum
/// value may be a name.</summary>
internal sealed class OptionJsonConverter<T> : JsonConverter<T>
    where T : struct
{
    [ThreadStatic]
    private static bool _hasReadNull;

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var value = JsonSerializer.Deserialize(
            ref reader, NullableTypeInfo(AcquireOptionsJsonConverter.ReaderOf(options)));
        _hasReadNull = value is null;
        return value.GetValueOrDefault();
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, value, NullableTypeInfo(AcquireOptionsJsonConverter.WriterOf(options)));

    /// <summary>Returns, once, whether this thread has just read a null. The option's setter asks, because its type
    /// has no null.</summary>
    public static bool TakeNull()
    {
        var wasNull = _hasReadNull;
        _hasReadNull = false;
        return wasNull;
    }

    private static JsonTypeInfo<T?> NullableTypeInfo(JsonTypeInfo whole) =>
        (JsonTypeInfo<T?>)whole.Options.GetTypeInfo(typeof(T?));
}
