using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using LockActors.Client;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>Options that JSON omits, gives as null or lists as unset stay unset, with every kind of resolver.
/// </summary>
internal sealed partial class JsonUnset : IExtensionProgram
{
    private static readonly JsonSerializerOptions[] Settings =
    [
        JsonSerializerOptions.Default,
        JsonSerializerOptions.Web,
        new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault },
        Generated.Default.Options,
        new() { TypeInfoResolver = Generated.Default.WithAddedModifier(_ => { }) },
        new() { TypeInfoResolverChain = { Generated.Default, new DefaultJsonTypeInfoResolver() } },
        new() { TypeInfoResolverChain = { new DefaultJsonTypeInfoResolver(), Generated.Default } },
    ];

    public Task RunAsync(StoredValues stored)
    {
        var options = new AcquireOptions { Wait = TimeSpan.Zero, Mode = LockMode.Shared };
        foreach (var settings in Settings)
        {
            string[] documents =
            [
                JsonSerializer.Serialize(options, settings),
                """{"Wait":"00:00:00","Mode":1}""",
                """{"Ttl":null,"Wait":"00:00:00","Mode":"Shared","DetectDeadlocks":null}""",
                """{"Unset":"Ttl Wait","Ttl":"00:00:30","Wait":"00:00:00","Mode":1}""",
            ];
            foreach (var json in documents)
            {
                Assert.True(options == JsonSerializer.Deserialize<AcquireOptions>(json, settings), $"Misread {json}");
            }
        }

        stored.Write(JsonSerializer.SerializeToUtf8Bytes(options));
        stored.AssertAll(JsonSerializer.Serialize(options), System.Text.Encoding.UTF8.GetString);
        return Task.CompletedTask;
    }

    [JsonSerializable(typeof(AcquireOptions))]
    private sealed partial class Generated : JsonSerializerContext;
}
