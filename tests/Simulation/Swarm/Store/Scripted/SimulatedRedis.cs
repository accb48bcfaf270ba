using System.Globalization;
using LockActors.Redis;
using LockActors.Redis.Scripts;
using LockActors.Simulation.Stores;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Simulation.Swarm;

/// <summary>One Redis server on the simulation's true time: its keys, its script cache, its identity and its
/// channels. The <see cref="LuaHost"/> runs its scripts.</summary>
internal sealed class SimulatedRedis
{
    /// <summary>The name of the one lock of a run. The names of its other keys contain it.</summary>
    public static readonly string LockName = $"lock:{Some.Key}";

    private static readonly string NoMaster = new('0', 40);
    private static readonly string FenceName = $"{{{LockName}}}:fence";
    private static readonly string JournalPrefix = $"{{{LockName}}}:holders:";
    private static readonly string MasterName = $"{{{LockName}}}:master";
    private static readonly string WaitQueueName = $"{{{LockName}}}:line";

    private readonly World _world;
    private readonly int _number;
    private readonly bool _hasReplica;
    private readonly ScriptTrail _trail;
    private Dictionary<string, StoredKey> _keys = [];

    /// <summary>The keys before the last writes of the lock.</summary>
    private LaggingCopy<Dictionary<string, StoredKey>> _older;
    private bool _hasLeaseScript;
    private long _startedAt;

    /// <summary>The replication id of the master that it has taken over from.</summary>
    private string _followed = NoMaster;

    /// <param name="hasReplica">Whether a restart with older data is the promotion of a replica, and not the load of a
    /// snapshot.</param>
    public SimulatedRedis(World world, int number, bool hasReplica)
    {
        _hasReplica = hasReplica;
        _world = world;
        _number = number;
        _trail = new(world.Formatter);
        _older = new(world.Settings.ReplicationLag, []);
        Access = new(world.Simulator);

        // A master of a quorum votes only once it has run for the longest TTL.
        _startedAt = Now - (long)TimeSpan.FromDays(1).TotalMilliseconds;
    }

    /// <summary>Raised with the channel and the text of each message.</summary>
    public event Action<string, string>? Published;

    /// <summary>Raised when the server has gone down or come up, which closes its connections.</summary>
    public event Action? StateChanged;

    /// <summary>Raised after a write of the lock, with the state before it.</summary>
    public event Action<MasterState>? Written;

    public ServerAccess Access { get; }

    public int Restarts { get; private set; }

    public TimeSpan Uptime => TimeSpan.FromMilliseconds(Now - _startedAt);

    /// <summary>The state of the lock. Its time includes the millisecond in which its TTL reads zero.</summary>
    public MasterState Lock => new(
        Find(LockName)?.Value ?? "",
        TimeToLive(LockName) + TimeSpan.FromMilliseconds(1) ?? TimeSpan.Zero,
        Find(FenceName)?.Value ?? "");

    /// <summary>The marker names a server and the start of its grace period.</summary>
    public bool IsInGracePeriod => Find("{lock:}:server")?.Value.Split(' ') is not [var server, var since]
        || server != RunId || Find("{lock:}:restoring") is not null
        || Now < long.Parse(since, CultureInfo.InvariantCulture) + RedisConnection.GracePeriodLength.TotalMilliseconds;

    private long Now => _world.TrueTime.GetUtcNow().ToUnixTimeMilliseconds();

    private string RunId => $"a{_number}{Restarts:x38}";

    private string Info => $"""
        redis_version:7.0.15
        redis_mode:standalone
        run_id:{RunId}
        uptime_in_seconds:{(long)Uptime.TotalSeconds}
        maxmemory:0
        maxmemory_policy:noeviction
        evicted_keys:0
        aof_enabled:0
        role:master
        connected_slaves:{(_hasReplica ? 1 : 0)}
        master_replid:{RunId}
        master_replid2:{_followed}

        """;

    public override string ToString() => $"redis{_number}";

    public StoredKey? Find(string key) =>
        _keys.TryGetValue(key, out var stored) && stored.ExistsAt(Now) ? stored : null;

    /// <summary>Reads the lock with its journals. It runs no script, which would take far longer.</summary>
    public MasterState Load()
    {
        var journals = _keys.Keys.Where(key => key.StartsWith(JournalPrefix, StringComparison.Ordinal))
            .Where(key => Find(key) is not null)
            .SelectMany(key => new RedisValue[] { Find(key)?.Value, (long?)TimeToLive(key)?.TotalMilliseconds });
        var mayHaveEnded = Find(MasterName) is { } master && master.Value != RunId;
        RedisValue[] state = [Lock.Held, (long)Lock.Left.TotalMilliseconds, Lock.Fence, mayHaveEnded ? 1 : 0];
        return MasterState.Of(RedisResult.Create(
            [.. state.Select(static each => RedisResult.Create(each)), RedisResult.Create([.. journals])]))!.Value;
    }

    public void Set(string key, string value, TimeSpan ttl) =>
        _keys[key] = new(value, Now + (long)Math.Ceiling(ttl.TotalMilliseconds));

    public TimeSpan? TimeToLive(string key) =>
        Find(key) is { ExpiresAt: > 0 and var at } ? TimeSpan.FromMilliseconds(at - Now) : null;

    /// <summary>Runs the lease script, which is the only one that the product sends by its hash.</summary>
    /// <exception cref="RedisServerException">The server does not know the script, or that has failed.</exception>
    public RedisResult Evaluate(Node caller, byte[] hash, RedisKey[] keys, RedisValue[] arguments) =>
        hash.SequenceEqual(LeaseScripts.Leases.Hash) && _hasLeaseScript
            ? Evaluate(caller, LeaseScripts.Leases.Text, keys, arguments)
            : throw Error(RedisErrorKind.NoScript, "NOSCRIPT No matching script. Please use EVAL.");

    /// <exception cref="RedisServerException">The script has failed.</exception>
    public RedisResult Evaluate(Node caller, string script, RedisKey[] keys, RedisValue[] arguments)
    {
        var isLeaseScript = script == LeaseScripts.Leases.Text;
        _hasLeaseScript |= isLeaseScript;
        foreach (var expired in _keys.Keys.Where(key => Find(key) is null).ToList())
        {
            _keys.Remove(expired);
        }

        var result = _world.Lua.Run(script, keys, arguments, Now, Info, _keys);
        Apply(result);
        if (isLeaseScript && keys.Contains(LockName))
        {
            _world.Trail?.Add(
                $"    {this}: {caller} {_trail.Describe(arguments, result.Reply)}; now {_trail.Describe(Lock)}");
        }

        foreach (var (channel, text) in result.Messages)
        {
            Published?.Invoke(channel, text);
        }

        return result.HasFailed ? throw Error(RedisErrorKind.Unknown, $"{result.Reply}") : result.Reply;
    }

    public void Stop()
    {
        Access.IsDown = true;
        StateChanged?.Invoke();
    }

    /// <inheritdoc cref="Store.Restart"/>
    public void Start(bool keepsOlderData)
    {
        var isPromoted = keepsOlderData && _hasReplica;
        _followed = isPromoted ? RunId : NoMaster;
        _startedAt = isPromoted ? _startedAt : Now;
        _older = new(_world.Settings.ReplicationLag, keepsOlderData ? _older.Data : []);
        _keys = new(_older.Data);
        _hasLeaseScript = false;
        Restarts++;
        Access.IsDown = false;
        _world.Trail?.Add($"{this} RESTARTS with {_trail.Describe(Lock)}");
        StateChanged?.Invoke();
    }

    private static RedisServerException Error(RedisErrorKind kind, string text) => new(kind, CommandFlags.None, text);

    private void Apply(ScriptResult result)
    {
        var before = Lock;
        var writesLock = result.Changes.Any(change => change.Key == LockName
            || (change.Key.Contains(LockName, StringComparison.Ordinal) && change.Key != WaitQueueName
                && change.Stored?.Value != Find(change.Key)?.Value));
        Dictionary<string, StoredKey>? older = writesLock ? new(_keys) : null;
        result.ApplyTo(_keys);
        if (older is not null)
        {
            _older.OnWritten(older);
            Written?.Invoke(before);
        }
    }
}
