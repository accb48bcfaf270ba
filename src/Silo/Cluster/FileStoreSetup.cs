using LockActors.Actors;
using LockActors.Silo.Settings;
using LockActors.Sqlite;

namespace LockActors.Silo.Cluster;

/// <summary>Registers the SQLite lease file, which only one server may use.</summary>
internal static partial class FileStoreSetup
{
    public static void AddFileStore(this IServiceCollection services, StoreSettings settings)
    {
        var path = Path.GetFullPath(settings.Path.Length > 0 ? settings.Path : "locks.db");
        var store = Open(path, settings);
        var claim = Claim(path, store);
        services.AddKeyedSingleton(path, (_, _) => claim);
        services.AddSingleton<ILeaseStore>(provider =>
        {
            // Resolved first, so that the container disposes it last.
            provider.GetRequiredKeyedService<FileStream>(path);
            if (NetworkFileSystemDetector.SharedNameOf(path) is { } name)
            {
                provider.GetRequiredService<ILogger<FileLeaseStore>>().FileOnNetwork(path, name);
            }

            store.WarnOfUnsafePlace(provider.GetService<ILoggerFactory>());
            return store;
        });
    }

    [LoggerMessage(4016, LogLevel.Warning,
        "{Path} is on a network file system ({Name}). Locks are safe only while no other machine opens it.")]
    private static partial void FileOnNetwork(this ILogger log, string path, string name);

    private static FileLeaseStore Open(string path, StoreSettings settings)
    {
        try
        {
            return new(path, TimeProvider.System, settings.CommandTimeout ?? FileLeaseStore.UsualTimeout);
        }
        catch (IOException error)
        {
            throw new ServerHostException($"Store:Path {error.Message}.");
        }
    }

    /// <summary>Takes exclusive ownership of the file, because two servers would take over each other's read locks. The
    /// operating system frees the claim if the server is killed. The claim inside the lease file cannot be deleted; not
    /// every server takes it, for example on systems other than Linux, but all take the one on the <c>-server</c> file.
    /// </summary>
    private static FileStream Claim(string path, FileLeaseStore store)
    {
        try
        {
            if (!store.TryBecomeServer())
            {
                throw new IOException("It holds the server's lock on the file.");
            }

            var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
            return new($"{target}-server", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            store.Dispose();
            throw new ServerHostException(
                $"Store:Path {path}: another server uses this file; stop it, or name another file. ({error.Message})");
        }
    }
}
