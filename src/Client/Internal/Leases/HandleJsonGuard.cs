using System.Text.Json;
using System.Text.Json.Serialization;

namespace LockActors.Client;

/// <summary>Throws a helpful error if a handle is serialized to JSON. An endpoint that returned a handle would show a
/// snapshot of a lock that is released right afterwards.</summary>
internal sealed class HandleJsonGuard : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => true;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException(
            "A lock handle cannot be serialized. Serialize its Key and its Token instead, and pass the token to the "
            + "resource.");
}
