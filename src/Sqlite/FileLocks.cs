using LockActors.Actors;
using LockActors.Client;
using Microsoft.Extensions.Logging;

namespace LockActors.Sqlite;

/// <summary>Makes lock clients over a file, without a container and without a lock server.</summary>
public static class FileLocks
{
    /// <summary>A lock client whose locks exclude all processes of this machine that name the same file.</summary>
    /// <param name="path">The file, on a local disk. It is made if it is not there, with its folder.</param>
    /// <param name="options">How the client works. Default: <see cref="LockClientOptions"/> as it comes.</param>
    /// <param name="log">Where lost locks and failures are logged. Default: nowhere.</param>
    /// <returns>A client, one for the whole application; dispose it at the end.</returns>
    /// <exception cref="ArgumentException">The path is empty, or an option is out of its range.</exception>
    /// <exception cref="IOException">The file cannot keep leases; the message says why.</exception>
    public static LockClient Create(string path, LockClientOptions? options = null, ILoggerFactory? log = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        return Create(new FileLeaseOptions { Path = path }, options, log);
    }

    /// <inheritdoc cref="Create(string, LockClientOptions?, ILoggerFactory?)"/>
    /// <param name="file">The file, and where it may be.</param>
    /// <param name="options">How the client works. Default: <see cref="LockClientOptions"/> as it comes.</param>
    /// <param name="log">Where lost locks and failures are logged. Default: nowhere.</param>
    public static LockClient Create(
        FileLeaseOptions file, LockClientOptions? options = null, ILoggerFactory? log = null)
    {
        ArgumentNullException.ThrowIfNull(file);
        ArgumentException.ThrowIfNullOrWhiteSpace(file.Path);
        options?.Validate();
        var store = FileLeaseStore.OpenShared(file, TimeProvider.System);
        store.WarnIfMountedAlone(log);
        var service = new LocalLockService(new LocalLockOptions { Store = store });
        store.Service = () => service;
        return new LockClient(service, options, log: log?.CreateLogger<LockClient>()) { Owned = [service, store] };
    }
}
