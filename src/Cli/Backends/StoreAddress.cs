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

    /// <summary>When a recently restarted Redlock master votes again; null for the default.</summary>
    public YoungMasters? YoungMasters { get; init; }

    /// <inheritdoc cref="StoreWarningLogger.OmitsMaxTtlWarning"/>
    public bool OmitsMaxTtlWarning { get; init; }

    /// <summary>What is named instead of a Redlock quorum; null for a quorum, or an address that is invalid.</summary>
    public string? WhyNoQuorum => Addresses switch
    {
        [var only] when !IsRedis(only) && !only.Contains(',') => $"{Source} names a file",
        [var only] when IsRedis(only) && ConnectionStrings.Split(only).Count() == 1 => $"{Source} names one Redis",
        [var only] when !IsRedis(only) => "write each of them with its port, as HOST:PORT",
        _ => null,
    };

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

    /// <summary>Opens a quorum. Without <see cref="MaxTtl"/>, it takes that of the quorum's processes. The default
    /// might end a wait too early.</summary>
    /// <param name="expectsUse">Whether to warn if no process has used the key prefix.</param>
    /// <exception cref="UsageException">A setting is wrong.</exception>
    public async Task<DirectStoreBackend> OpenQuorumAsync(Session session, bool expectsUse)
    {
        TimeSpan? recorded = null;
        if (Addresses.All(IsRedis))
        {
            var options = RedisOptions(StoreAccessKind.Check);
            recorded = await RecordedMaxTtlReader.ReadAsync(options, session.Time).ConfigureAwait(false);
            if (recorded is null && expectsUse)
            {
                session.Say($"no master shows a process with the key prefix '{options.KeyPrefix}'; check --key-prefix");
            }
        }

        return (this with { MaxTtl = MaxTtl ?? recorded }).Open(session, StoreAccessKind.Check);
    }

    private static bool IsRedis(string address) =>
        HasPortOrScheme(address) || (ConnectionStrings.IsQuoted(address) && !File.Exists(address));

    /// <summary>StackExchange.Redis writes a Unix socket as <c>!/PATH</c>.</summary>
    private static bool HasPortOrScheme(string address) => ConnectionUrl.IsUrl(address) || address is ['!', '/', ..]
        || ConnectionStrings.IsHostAndPort(address.Split(',')[0].Trim());

    private static bool HasPassword(string address) => ConnectionStrings.Names(address.Replace(';', ','), "password");

    private static async Task CheckKeyPrefixAsync(RedisLeaseOptions options, TimeProvider time)
    {
        // A single Redis without restart detection has no marker that would show an earlier use of the prefix.
        var leavesMarker = options.Masters.Count > 1 || options.YoungMasters != Redis.YoungMasters.Allow;
        if (leavesMarker && await KeyPrefixCheck.IsMistypedAsync(options, time).ConfigureAwait(false))
        {
            throw new UsageException(
                $"--key-prefix ends with {TrailingWhiteSpace.Of(options.KeyPrefix)}, but the other processes on this "
                + $"Redis use '{options.KeyPrefix.TrimEnd()}' without it; remove it");
        }
    }

    private static bool LooksLikeFile(string path) => Path.GetFileName(path) != path
        || FileEndings.Contains(Path.GetExtension(path), StringComparer.OrdinalIgnoreCase);

    /// <summary>Rephrases a library error, replacing property names with the names of options.</summary>
    private UsageException Refuse(ArgumentException error) =>
        new(error.Message.Replace("YoungMasters to Exclude", "--redis-young to exclude", StringComparison.Ordinal)
            .Replace(nameof(RedisLeaseOptions.Masters), Source, StringComparison.Ordinal)
            .Replace(nameof(RedisLeaseOptions.KeyPrefix), "--key-prefix", StringComparison.Ordinal)
            .TrimEnd('.'));

    private RedisLeaseOptions RedisOptions(StoreAccessKind use)
    {
        var options = new RedisLeaseOptions { Masters = [.. Addresses.SelectMany(ConnectionStrings.Split)] };
        if (options.Masters is [var first, _, ..] && HasPassword(first)
            && !options.Masters.Skip(1).Any(static master => HasPortOrScheme(master) || HasPassword(master)))
        {
            // The rest of the password would be printed as the name of a host.
            throw new UsageException(
                $"{Source}: a password cannot contain a comma here, and an address after it needs its port");
        }

        options.KeyPrefix = KeyPrefix ?? options.KeyPrefix;
        options.MaxTtl = MaxTtl ?? options.MaxTtl;
        options.YoungMasters = YoungMasters ?? options.YoungMasters;
        options.FenceRetention = options.MaxTtl > options.FenceRetention ? options.MaxTtl : options.FenceRetention;
        options.NodeTimeout = NodeTimeout;
        options.IsOfOperator = use != StoreAccessKind.Lock;
        options.CommandTimeout = use == StoreAccessKind.Lock ? options.CommandTimeout : OperatorTimeout;
        if (use == StoreAccessKind.Inspect && options.Masters.Count == 1)
        {
            // Restart detection matters only to grants, and would write its markers below any key prefix.
            options.YoungMasters = Redis.YoungMasters.Allow;
        }

        try
        {
            options.Validate();
            return options;
        }
        catch (ArgumentException error)
        {
            throw Refuse(error);
        }
    }

    private DirectStoreBackend OpenRedis(Session session, StoreAccessKind use)
    {
        var options = RedisOptions(use);
        try
        {
            var log = new StoreWarningLogger(session, takesLocks: use == StoreAccessKind.Lock)
            {
                OmitsMaxTtlWarning = OmitsMaxTtlWarning,
            };
            var store = RedisLeaseStores.Create(options, session.Time, log);
            session.Store = store.ToString();
            return new DirectStoreBackend(
                session.Store!, store, LockLimits.Default.WithMaxTtl(options.MaxTtl), session.Time)
            {
                CheckOptionsAsync = () => CheckKeyPrefixAsync(options, session.Time),
            };
        }
        catch (ArgumentException error)
        {
            throw Refuse(error);
        }
    }

    private DirectStoreBackend OpenFile(Session session, string path, bool mayCreate)
    {
        if (!File.Exists(path) && (HasPassword(path) || ConnectionStrings.Names(path, PasswordFile.Option)))
        {
            throw new UsageException($"{Source}: write a Redis with its port, as HOST:PORT,OPTION=VALUE");
        }

        if (KeyPrefix is not null || YoungMasters is not null)
        {
            throw new UsageException($"--key-prefix and --redis-young are for Redis, and {Source} names a file");
        }

        // A host name that was mistaken for a new file would not exclude other machines.
        if (!File.Exists(path) && !LooksLikeFile(path))
        {
            if (TrailingWhiteSpace.Of(path) is { } end)
            {
                throw new UsageException($"{Source} ends with {end}; remove it");
            }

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
        // A path that does not exist may be a mistyped address.
        var shown = ConnectionStrings.IsShowable(path) ? path.TrimEnd() : "the path (not shown, it may have a secret)";
        if (!mayCreate && !Path.Exists(path))
        {
            var hint = TrailingWhiteSpace.Of(path) is { } end ? $"the path ends with {end}" : "lockctl run creates it";
            throw new LockUnavailableException(default, $"{shown}: there is no such file; {hint}");
        }

        if (!Directory.Exists(Path.GetDirectoryName(path) ?? path))
        {
            throw new LockUnavailableException(default, $"{shown}: its folder does not exist");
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
            var hint = Path.GetExtension(path) is ".sock" or ".socket" ? $"; for a Redis, write unix://{path}" : "";
            throw new LockUnavailableException(default, error.Message + hint);
        }
    }
}
