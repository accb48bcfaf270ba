using System.Text.Json;
using System.Text.Json.Serialization;
using LockActors.Client;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>Options that occur twice in a document are stored as a reference.</summary>
internal sealed class JsonReferences : IExtensionProgram
{
    private static readonly JsonSerializerOptions Preserving = new() { ReferenceHandler = ReferenceHandler.Preserve };

    public Task RunAsync(StoredValues stored)
    {
        var options = new AcquireOptions { Ttl = TimeSpan.FromSeconds(7) };
        stored.Write(JsonSerializer.SerializeToUtf8Bytes(new[] { options, options }, Preserving));

        var read = JsonSerializer.Deserialize<AcquireOptions[]>(
            """[{"$id":"1","Ttl":"00:00:07"},{"$ref":"1"}]""", Preserving)!;

        Assert.Same(read[0], read[1]);
        stored.AssertAll(
            "00:00:07", json => $"{JsonSerializer.Deserialize<AcquireOptions[]>(json, Preserving)![1].Ttl}");
        return Task.CompletedTask;
    }
}
