using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;

namespace LockActors.Grains.Tests;

/// <summary>The Orleans serializer of one process of an application.</summary>
internal sealed class ApplicationSerializer(IServiceCollection services) : IDisposable
{
    private readonly ServiceProvider _services = services.BuildServiceProvider();

    /// <summary>Release 0.4 had no converters, and so no codecs beside the generated ones.</summary>
    public static ApplicationSerializer OfRelease04(IServiceCollection services) =>
        new(services.PostConfigure<TypeManifestOptions>(static manifest =>
        {
            _ = manifest.Converters.RemoveWhere(IsOurs);
            _ = manifest.Serializers.RemoveWhere(IsOurs);
        }));

    /// <summary>Release 0.5 had converters, but no codecs beside the generated ones.</summary>
    public static ApplicationSerializer OfRelease05(IServiceCollection services) =>
        new(services.PostConfigure<TypeManifestOptions>(static manifest => manifest.Serializers.RemoveWhere(IsOurs)));

    public byte[] Write<T>(T value) => _services.GetRequiredService<Serializer>().SerializeToArray(value);

    public T Read<T>(byte[] bytes) => _services.GetRequiredService<Serializer>().Deserialize<T>(bytes)!;

    public T Read<T>(Stream bytes) => _services.GetRequiredService<Serializer>().Deserialize<T>(bytes)!;

    public T Send<T>(T value, ApplicationSerializer receiver) => receiver.Read<T>(Write(value));

    public void Dispose() => _services.Dispose();

    private static bool IsOurs(Type type) => type.Namespace == typeof(ILockGrain).Namespace;
}
