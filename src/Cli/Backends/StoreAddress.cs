using LockActors.Redis;
using LockActors.Sqlite;

namespace LockActors.Cli.Backends;

/// <summary>The lease store that a command line or the environment names.</summary>
/// <param name="Source">The option or the variable that names it, for messages.</param>
/// <param name="Addresses">Connection strings of Redis masters, or one path. They may contain passwords.</param>
internal sealed record StoreAddress(string Source, IReadOnlyList<string> Addresses)
{
    private static readonly string[] FileEndings = [".db", ".sqlite", ".sqlite3"];

    /// <summary>The vote timeout of a quorum master. The library's 50 ms are too short for a program that has just
    /// started, and for an operator's distant machine.</summary>
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The Redis timeout for operator commands. A lock holder keeps the library's shorter timeout, so that it
    /// replaces a dead connection before its lease expires.</summary>
    private static readonly TimeSpan OperatorTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The prefix of the Redis keys; null for the default.</summary>
    public string? KeyPrefix { get; init; }

    /// <summary>The longest TTL that the store grants; null for the default.</summary>
    public TimeSpan? MaxTtl { get; init; }

    /// <summary>Whether a recently restarted Redlock master may vote; null for the default.</summary>
    public YoungMasters? YoungMasters { get; init; }

    /// <summary>Opens the store.</summary>
    /// <exception cref="UsageException">A setting is wrong.</exception>
    /// <exception cref="LockUnavailableException">The file cannot store leases.</exception>
    public DirectStoreBackend Open(Session session, StoreAccessKind use)
    {
        if (Addresses.All(IsRedis))
        {
            return OpenRedis(session, use);
        }

        if (Addresses is not [{ Length: > 0 } path] || path.Contains("://", StringComparison.Ordinal))
        {
            throw new UsageException(
                $"{Source} takes redis://HOST:PORT, several of them for a quorum, or the path of one lease file. "
                + "A lock server, and its leases in PostgreSQL, are reached with --server");
        }

        return OpenFile(session, path, mayCreate: use == StoreAccessKind.Lock);
    }

    private static bool IsRedis(string address) =>
        ConnectionUrl.IsUrl(address) || ConnectionStrings.IsHostAndPort(address.Split(',')[0]);

    private static bool LooksLikeFile(string path) => Path.GetFileName(path) != path
        || FileEndings.Contains(Path.GetExtension(path), StringComparer.OrdinalIgnoreCase);

    /// <summary>Rephrases a library error, replacing property names with the names of options.</summary>
    private UsageException Refuse(ArgumentException error) =>
        new(error.Message.Replace(nameof(RedisLeaseOptions.Masters), Source, StringComparison.Ordinal)
            .Replace(nameof(RedisLeaseOptions.KeyPrefix), "--key-prefix", StringComparison.Ordinal)
            .TrimEnd('.'));

    private DirectStoreBackend OpenRedis(Session session, StoreAccessKind use)
    {
        var options = new RedisLeaseOptions { Masters = [.. Addresses.SelectMany(ConnectionStrings.Split)] };
        options.KeyPrefix = KeyPrefix ?? options.KeyPrefix;
        options.MaxTtl = MaxTtl ?? options.MaxTtl;
        options.YoungMasters = YoungMasters ?? options.YoungMasters;
        options.FenceRetention = options.MaxTtl > options.FenceRetention ? options.MaxTtl : options.FenceRetention;
        options.NodeTimeout = NodeTimeout;
        options.CommandTimeout = use == StoreAccessKind.Lock ? options.CommandTimeout : OperatorTimeout;
        if (use == StoreAccessKind.Inspect && options.Masters.Count == 1)
        {
            // Restart detection matters only to grants, and would write its markers below any key prefix.
            options.YoungMasters = Redis.YoungMasters.Allow;
        }

        try
        {
            var store = RedisLeaseStores.Create(options, session.Time, new StoreWarningLogger(session));
            session.Store = store.ToString();
            return new DirectStoreBackend(
                session.Store!, store, LockLimits.Default.WithMaxTtl(options.MaxTtl), session.Time);
        }
        catch (ArgumentException error)
        {
            throw Refuse(error);
        }
    }

    private DirectStoreBackend OpenFile(Session session, string path, bool mayCreate)
    {
        if (KeyPrefix is not null || YoungMasters is not null)
        {
            throw new UsageException($"--key-prefix and --redis-young are for Redis, and {Source} names a file");
        }

        // A host name that was mistaken for a new file would not exclude other machines.
        if (!File.Exists(path) && !LooksLikeFile(path))
        {
            var name = ConnectionStrings.IsShowable(path) ? path : "NAME";
            throw new UsageException($"{Source}: write redis://{name} for a Redis, or ./{name} for a new lease file");
        }

        var full = Path.GetFullPath(path);
        session.Store = full;
        var limits = MaxTtl is { } longest ? LockLimits.Default.WithMaxTtl(longest) : LockLimits.Default;
        return new DirectStoreBackend(full, OpenFile(full, mayCreate, session), limits, session.Time);
    }

    private static FileLeaseStore OpenFile(string path, bool mayCreate, Session session)
    {
        if (!mayCreate && !Path.Exists(path))
        {
            throw new LockUnavailableException(default, $"{path}: there is no such file; lockctl run creates it");
        }

        if (!Directory.Exists(Path.GetDirectoryName(path) ?? path))
        {
            throw new LockUnavailableException(default, $"{path}: its folder does not exist");
        }

        if (NetworkFileSystemDetector.SharedNameOf(path) is { } system)
        {
            throw new LockUnavailableException(
                default,
                $"{path}: the file is on a network file system ({system}), where machines would not exclude each "
                + "other; name one on a local disk");
        }

        try
        {
            var store = new FileLeaseStore(path, session.Time, FileLeaseStore.UsualTimeout);
            store.WarnOfUnsafePlace(new StoreWarningLogger(session));
            return store;
        }
        catch (IOException error)
        {
            throw new LockUnavailableException(default, error.Message);
        }
    }
}
