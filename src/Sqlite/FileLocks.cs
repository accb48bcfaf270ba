using LockActors.Actors;
using LockActors.Client;
using Microsoft.Extensions.Logging;

namespace LockActors.Sqlite;

/// <summary>Creates lock clients that store their leases in a local file, without dependency injection or a lock
/// server.</summary>
public static class FileLocks
{
    /// <summary>Creates a lock client whose locks exclude all processes on this machine that use the same
    /// file.</summary>
    /// <param name="path">The path of the file, on a local disk. The file and its folder are created if they are
    /// missing.</param>
    /// <param name="options">The client's options. Default: those of <see cref="LockClientOptions"/>.</param>
    /// <param name="log">The logger factory, for lost locks and failures. Default: none.</param>
    /// <returns>A client. Use one for the whole application, and dispose of it at shutdown.</returns>
    /// <exception cref="ArgumentException">The path is empty, or an option is out of range.</exception>
    /// <exception cref="IOException">The file cannot be used for leases. The message says why.</exception>
    public static LockClient Create(string path, LockClientOptions? options = null, ILoggerFactory? log = null)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        return Create(new FileLeaseOptions { Path = path }, options, log);
    }

    /// <inheritdoc cref="Create(string, LockClientOptions?, ILoggerFactory?)"/>
    /// <param name="file">The path of the file, and other options.</param>
    /// <param name="options">The client's options. Default: those of <see cref="LockClientOptions"/>.</param>
    /// <param name="log">The logger factory, for lost locks and failures. Default: none.</param>
    public static LockClient Create(
        FileLeaseOptions file, LockClientOptions? options = null, ILoggerFactory? log = null)
    {
        ArgumentNullException.ThrowIfNull(file);
        ArgumentException.ThrowIfNullOrWhiteSpace(file.Path);
        options?.Validate();
        var store = FileLeaseStore.OpenShared(file, TimeProvider.System);
        store.WarnOfUnsafePlace(log);
        var service = new LocalLockService(new LocalLockOptions { Store = store });
        store.Service = () => service;
        return new LockClient(service, options, log: log?.CreateLogger<LockClient>()) { Owned = [service, store] };
    }
}
