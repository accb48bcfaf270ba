using LockActors;
using LockActors.Actors;
using LockActors.Sqlite;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Lets the lock client keep its leases in a file, without a lock server.</summary>
public static class FileLockClientExtensions
{
    /// <summary>Lets the lock client use locks that exclude all processes of this machine that name the same file. It
    /// is opened when the client is first asked for, with an <see cref="IOException"/> if it cannot keep
    /// leases.</summary>
    /// <param name="builder">What <c>AddLockClient()</c> returned.</param>
    /// <param name="path">The file, on a local disk. It is made if it is not there, with its folder.</param>
    /// <exception cref="ArgumentException">The path is empty.</exception>
    /// <exception cref="InvalidOperationException">The client has a transport already; the message names
    /// both.</exception>
    public static LockClientBuilder UseFile(this LockClientBuilder builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        return builder.UseFile(new FileLeaseOptions { Path = path });
    }

    /// <inheritdoc cref="UseFile(LockClientBuilder, string)"/>
    /// <param name="builder">What <c>AddLockClient()</c> returned.</param>
    /// <param name="file">The file, and where it may be.</param>
    public static LockClientBuilder UseFile(this LockClientBuilder builder, FileLeaseOptions file)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(file);
        ArgumentException.ThrowIfNullOrWhiteSpace(file.Path);
        file = new() { Path = Path.GetFullPath(file.Path), AllowNetworkFileSystem = file.AllowNetworkFileSystem };
        LocalLockServiceExtensions.Use(builder, "UseFile()", null);

        // Not the application's clock: all processes must read the same one.
        builder.Services.AddKeyedSingleton<ILeaseStore>(builder.Name, (provider, _) =>
        {
            var store = FileLeaseStore.OpenShared(file, TimeProvider.System);
            store.WarnIfMountedAlone(provider.GetService<ILoggerFactory>());
            store.Service = () => provider.GetKeyedService<ILockService>(builder.Name) as LocalLockService;
            return store;
        });
        return builder;
    }
}
