using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using LockActors.Engine;

namespace LockActors.Grains;

/// <summary>Serializes the migration state (<see cref="LeftKey"/>) as JSON, so that silos of different versions
/// understand each other during a rolling upgrade.</summary>
[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    Converters = [typeof(LeaseIds), typeof(HolderNames), typeof(ScopeConverter), typeof(TokenConverter)])]
[JsonSerializable(typeof(LeftKey))]
[JsonSerializable(typeof(LegacyMigrationStateReader.State))]
internal sealed partial class LeftKeyJson : JsonSerializerContext
{
    public static byte[] ToBytes(LeftKey left) => JsonSerializer.SerializeToUtf8Bytes(left, Default.LeftKey);

    public static LeftKey FromBytes(in ReadOnlySequence<byte> bytes)
    {
        var reader = new Utf8JsonReader(bytes);
        return JsonSerializer.Deserialize(ref reader, Default.LeftKey)!;
    }

    internal sealed class LeaseIds : JsonConverter<LeaseId>
    {
        public override LeaseId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            global::LockActors.LeaseId.FromBits(reader.GetGuid());

        public override void Write(Utf8JsonWriter writer, LeaseId value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToBits());
    }

    /// <summary>Writes a token as an object with one property, which is the form that every silo reads.</summary>
    internal sealed class TokenConverter : JsonConverter<FencingToken>
    {
        private const string Name = "Value";

        public override FencingToken Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            using var token = JsonDocument.ParseValue(ref reader);
            return new FencingToken(token.RootElement.GetProperty(Name).GetInt64());
        }

        public override void Write(Utf8JsonWriter writer, FencingToken value, JsonSerializerOptions options)
        {
            writer.WriteStartObject();
            writer.WriteNumber(Name, value.Value);
            writer.WriteEndObject();
        }
    }

    internal sealed class ScopeConverter : JsonConverter<ReentrancyScope>
    {
        public override ReentrancyScope Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            global::LockActors.ReentrancyScope.FromBits(reader.GetGuid());

        public override void Write(Utf8JsonWriter writer, ReentrancyScope value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToBits());
    }

    internal sealed class HolderNames : JsonConverter<HolderName>
    {
        public override HolderName Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            global::LockActors.HolderName.TryParse(reader.GetString(), out var name, out var error)
                ? name
                : throw new JsonException(error);

        public override void Write(Utf8JsonWriter writer, HolderName value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Value);
    }
}
