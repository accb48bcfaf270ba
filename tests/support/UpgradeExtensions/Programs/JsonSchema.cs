using System.Text.Json;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using LockActors.Client;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>An exported schema lists the options, and a contract modifier can change them.</summary>
internal sealed class JsonSchema : IExtensionProgram
{
    private static readonly JsonSerializerOptions WithModifier =
        new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(RemoveConverters) };

    public Task RunAsync(StoredValues stored)
    {
        var plain = JsonSerializerOptions.Default.GetJsonSchemaAsNode(typeof(AcquireOptions));
        var modified = WithModifier.GetJsonSchemaAsNode(typeof(AcquireOptions));

        Assert.True($"{plain}".Contains("\"Ttl\"", StringComparison.Ordinal), "The schema has no properties.");
        Assert.Equal("string", $"{modified["properties"]!["Ttl"]!["type"]}");
        return Task.CompletedTask;
    }

    private static void RemoveConverters(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            property.CustomConverter = null;
        }
    }
}
