using System.Text.Json;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Storage;

namespace LockActors.Grains.Tests;

/// <summary>Reads a value of an earlier release with the serializer that its file extension names.</summary>
internal static class StoredValues
{
    public static T Read<T>(IServiceProvider silo, string release, string name, string format)
    {
        var text = StoredData.Read(release, $"{name}.{format}").Trim();
        return format switch
        {
            "hex" => silo.GetRequiredService<Serializer>().Deserialize<T>(Convert.FromHexString(text))!,
            "json" => JsonSerializer.Deserialize<T>(text)!,
            _ => silo.GetRequiredService<IGrainStorageSerializer>().Deserialize<T>(new BinaryData(text))!,
        };
    }
}
