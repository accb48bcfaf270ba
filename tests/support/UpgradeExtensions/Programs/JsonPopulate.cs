using System.Text.Json;
using System.Text.Json.Serialization;
using LockActors.Client;

namespace LockActors.UpgradeExtensions.Programs;

/// <summary>Populating keeps the options that the JSON omits.</summary>
internal sealed class JsonPopulate : IExtensionProgram
{
    private static readonly JsonSerializerOptions Populating =
        new() { PreferredObjectCreationHandling = JsonObjectCreationHandling.Populate };

    public Task RunAsync(StoredValues stored)
    {
        var read = JsonSerializer.Deserialize<Settings>("""{"Lock":{"Wait":"00:00:02"}}""", Populating)!.Lock;

        Assert.Equal(2, read.Wait.TotalSeconds);
        Assert.Equal(7, read.Ttl.TotalSeconds);
        return Task.CompletedTask;
    }

    private sealed class Settings
    {
        public AcquireOptions Lock { get; set; } = new() { Ttl = TimeSpan.FromSeconds(7) };
    }
}
