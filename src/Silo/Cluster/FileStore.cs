using LockActors.Actors;
using LockActors.Silo.Settings;
using LockActors.Sqlite;

namespace LockActors.Silo.Cluster;

/// <summary>Leases in a file, which has one server.</summary>
internal static partial class FileStore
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
            if (FileSystems.SharedNameOf(path) is { } name)
            {
                provider.GetRequiredService<ILogger<FileLeaseStore>>().FileOnNetwork(path, name);
            }

            store.WarnIfMountedAlone(provider.GetService<ILoggerFactory>());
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
            return new(path, TimeProvider.System, settings.CommandTimeout ?? FileLeaseStore.UsualTimeout)
            {
                Linger = settings.Linger ?? TimeSpan.Zero,
            };
        }
        catch (IOException error)
        {
            throw new ServerHostException($"Store:Path {error.Message}.");
        }
    }

    /// <summary>Two servers would take over each other's readers. The system frees the claim of one that is
    /// killed. The claim in the lease file cannot be deleted; release 3357a895 and systems other than Linux know only
    /// the one in the <c>-server</c> file.</summary>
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
                $"Store:Path {path}: another server has this file; stop it, or name another file. ({error.Message})");
        }
    }
}
