using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace LockActors;

/// <summary>Serializes a <see cref="ReentrancyScope"/> as a JSON string, or as null for none. It is public for
/// source-generated serializers, and needs no registration.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ReentrancyScopeJsonConverter : JsonConverter<ReentrancyScope>
{
    /// <inheritdoc/>
    public override ReentrancyScope Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        // A scope that was stored as an object lacks its secret, and so is none.
        if (reader.TokenType is JsonTokenType.Null or JsonTokenType.StartObject && reader.TrySkip())
        {
            return default;
        }

        return reader.TokenType == JsonTokenType.String && ReentrancyScope.TryParse(reader.GetString(), out var scope)
            ? scope
            : throw new JsonException("A re-entrancy scope must be a UUID or null.");
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, ReentrancyScope value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        writer.WriteStringValue(value.IsNone ? null : value.Reveal());
    }
}
