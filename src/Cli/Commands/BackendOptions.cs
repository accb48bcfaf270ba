using System.CommandLine;
using System.CommandLine.Parsing;
using LockActors.Cli.Backends;
using LockActors.Redis;

namespace LockActors.Cli.Commands;

/// <summary>The options that select a lock server or a lease store. Options override the environment; within the
/// environment, a server overrides a store.</summary>
internal sealed class BackendOptions(Session session)
{
    private const string StoreVariable = "LOCKACTORS_STORE";

    /// <summary>The values of the server's own --store flag. If the variable has one by mistake, it is ignored.
    /// </summary>
    private static readonly string[] KindsOfStore = ["none", "file", "redis", "redlock", "postgres"];

    private readonly Option<string[]> _store = new("--store")
    {
        Description = "Use a lease store directly, without a server: redis://HOST:PORT, several of them for a Redlock "
            + $"quorum, or the path of a lease file (default: {StoreVariable}). For run, ls, show, revoke, status, "
            + "init and wait.",
        HelpName = "STORE",
        Recursive = true,
    };

    private readonly Option<string?> _keyPrefix = new("--key-prefix")
    {
        Description = "With --store: the prefix of lock keys in Redis (default: lock:). DistributedLock "
            + "uses '', and RedLock.net redlock:.",
        HelpName = "TEXT",
        Recursive = true,
    };

    private readonly Option<TimeSpan> _maxTtl = CreateMaxTtl();

    private readonly Option<YoungMasters?> _young = new("--redis-young")
    {
        Description = "With --store: when a recently restarted master of a quorum votes again: exclude, catch-up or "
            + "allow (default: exclude).",
        HelpName = "RULE",
        Recursive = true,
        CustomParser = static result =>
            CommonOptions.ReadChoice<YoungMasters>(result, "--redis-young takes exclude, catch-up or allow"),
    };

    public Option<string?> Server { get; } = new("--server")
    {
        Description = "The lock server (default: LOCKACTORS_SERVER, or http://127.0.0.1:8080).",
        HelpName = "URL",
        Recursive = true,
        Validators = { CheckServer },
    };

    public IEnumerable<Option> All => [Server, _store, _keyPrefix, _maxTtl, _young];

    /// <summary>Opens the server or the store of a command.</summary>
    /// <param name="wait">The wait time of a command that acquires a lock. Only such a command creates a lease
    /// file.</param>
    /// <exception cref="UsageException">The options are wrong, or contradict each other.</exception>
    /// <exception cref="LockUnavailableException">A lease file cannot be opened.</exception>
    public ILockBackend Open(ParseResult parsed, TimeSpan? wait = null) => StoreOf(parsed) is { } store
        ? store.Open(session, wait is null ? StoreAccessKind.Inspect : StoreAccessKind.Lock)
        : new ServerBackend(session, parsed.GetValue(Server), wait ?? TimeSpan.Zero);

    /// <summary>The store of a command that works on the masters of a Redlock quorum.</summary>
    /// <exception cref="UsageException">The options are wrong, or name no quorum.</exception>
    public StoreAddress QuorumOf(ParseResult parsed)
    {
        var store = StoreOf(parsed);
        var problem = store is null ? "name all of them with --store HOST:PORT,HOST:PORT,HOST:PORT" : store.WhyNoQuorum;
        if (problem is not null)
        {
            throw new UsageException(
                $"{parsed.CommandResult.Command.Name} works directly on the masters of a Redlock quorum; {problem}");
        }

        // With allow, a master that has lost its leases would seem to vote.
        return store!.YoungMasters == YoungMasters.Allow ? store with { YoungMasters = null } : store;
    }

    /// <summary>The server that the command line names, if any, for a command that needs one.</summary>
    /// <exception cref="UsageException">A store is named.</exception>
    public string? ServerOf(ParseResult parsed) => StoreOf(parsed) is { } store
        ? throw new UsageException(
            $"{parsed.CommandResult.Command.Name} needs a lock server, and {store.Source} names a store; name a "
            + "server with --server. Only run, ls, show, revoke, status, init and wait work without one")
        : parsed.GetValue(Server);

    /// <summary>The store of a command; null if it uses a server.</summary>
    /// <exception cref="UsageException">The options contradict each other.</exception>
    public StoreAddress? StoreOf(ParseResult parsed)
    {
        if (AddressesOf(parsed) is { } store)
        {
            return store with
            {
                KeyPrefix = parsed.GetValue(_keyPrefix),
                MaxTtl = MaxTtlOf(parsed),
                YoungMasters = parsed.GetValue(_young),
            };
        }

        Option[] ofStores = [_keyPrefix, _maxTtl, _young];
        return Array.Find(ofStores, option => IsGiven(parsed, option)) is { } stray
            ? throw new UsageException($"{stray.Name} needs --store; a server has its own setting")
            : null;
    }

    /// <summary>Whether a store is named. The command line may be incomplete.</summary>
    public bool NamesStore(ParseResult parsed) => IsGiven(parsed, _store) || VariableOf(parsed) is not null;

    private static bool IsGiven(ParseResult parsed, Option option) => parsed.GetResult(option) is { Implicit: false };

    private static Option<TimeSpan> CreateMaxTtl()
    {
        var option = CommonOptions.Duration(
            "--max-ttl",
            "With --store: the longest TTL of a lease. On a quorum all processes must use the same value",
            LockLimits.Default.MaxTtl,
            CommonOptions.LongestOfAServer);
        option.Recursive = true;
        return option;
    }

    private static void CheckServer(OptionResult result)
    {
        if (result.GetValueOrDefault<string?>() is { } server && Session.Check(server) is { } error)
        {
            result.AddError(error);
        }
    }

    private TimeSpan? MaxTtlOf(ParseResult parsed) => parsed.GetValue(_maxTtl) switch
    {
        _ when !IsGiven(parsed, _maxTtl) => null,
        { TotalSeconds: < 1 } => throw new UsageException("--max-ttl takes a time of at least 1s"),
        var longest => longest,
    };

    private StoreAddress? AddressesOf(ParseResult parsed)
    {
        if (IsGiven(parsed, _store))
        {
            return IsGiven(parsed, Server)
                ? throw new UsageException("--server and --store cannot be combined")
                : new StoreAddress(_store.Name, parsed.GetValue(_store)!);
        }

        return VariableOf(parsed) is { } address ? new StoreAddress(StoreVariable, [address]) : null;
    }

    private string? VariableOf(ParseResult parsed)
    {
        var hasServer = IsGiven(parsed, Server) || session.Variable(Session.ServerVariable) is { Length: > 0 };
        return !hasServer && session.Variable(StoreVariable) is { Length: > 0 } text
            && !KindsOfStore.Contains(text, StringComparer.OrdinalIgnoreCase) ? text : null;
    }
}
