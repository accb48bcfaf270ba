using LockActors.Redis.Scripts;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>One Redis: its connection, what it is asked to do, and whether it may vote.</summary>
internal sealed partial class RedisMaster : IAsyncDisposable
{
    /// <summary>How long changes that are under way may take before the connection is closed.</summary>
    private static readonly TimeSpan LongestDrain = TimeSpan.FromSeconds(1);

    private readonly ConnectionSource _source;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _gate = new();
    private Task<IConnectionMultiplexer>? _connecting;
    private volatile bool _disposed;
    private bool _isLost;
    private bool _hasWarnedOfGarnet;

    /// <param name="source">Where its connection comes from.</param>
    /// <param name="members">The quorum that it is a part of.</param>
    public RedisMaster(ConnectionSource source, TimeProvider time, ILogger log, QuorumMembers members)
        : this(source, time, log)
    {
        _members = members;
        _arrivals = new InFlightWrites();
    }

    /// <summary>A Redis alone.</summary>
    /// <param name="options">How leases are kept there.</param>
    public RedisMaster(RedisLeaseOptions options, TimeProvider time, ILogger log)
        : this(options.Sources(time, watchesRole: options.EffectiveGracePeriod > TimeSpan.Zero)[0], time, log)
    {
        if (options.YoungMasters != YoungMasters.Allow)
        {
            Guard = new GracePeriodGuard(this, new RestartMonitor(this, _source.Search, options, time, log), time);
        }

        _replicated = options.Replicas > 0 ? new ReplicatedBatches(options, ConnectOnceAsync, log) : null;
    }

    private RedisMaster(ConnectionSource source, TimeProvider time, ILogger log)
    {
        _source = source;
        _time = time;
        _log = log;
        source.Search.Found += ForgetServer;
        _deadlines = new DeadlineTimer<LeaseCall>(time, static (call, _) => call.Master.TimeOut(call), static _ => { });
    }

    /// <summary>The address, for logs and pages.</summary>
    public string Name => _source.Name;

    /// <summary>The changes that are on their way, with what they wait for before they are sent.</summary>
    public InFlightCounter Changes { get; } = new();

    /// <summary>Enforces grace periods. Null for a master of a quorum, and for one that loses no data.</summary>
    public GracePeriodGuard? Guard { get; }

    /// <summary>The connection, once there is one.</summary>
    public IConnectionMultiplexer? Connection =>
        _connecting is { IsCompletedSuccessfully: true } connecting ? connecting.Result : null;

    /// <summary>Connects in the background; StackExchange.Redis goes on trying by itself.</summary>
    public Task<IConnectionMultiplexer> ConnectAsync()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            return _connecting is null or { IsFaulted: true } ? _connecting = ConnectOnceAsync() : _connecting;
        }
    }

    /// <summary>Closes the connection once the changes that are under way are answered, after 1 s at the latest: a
    /// removal that was cut off would leave a lease behind.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!await Changes.IdleAsync(LongestDrain, _time).ConfigureAwait(false))
        {
            _log.CommandsCutOff(Name, Changes.Count);
        }

        Guard?.Monitor.Dispose();
        Task<IConnectionMultiplexer>? connecting;
        lock (_gate)
        {
            _disposed = true;
            connecting = _connecting;
        }

        if (connecting is { IsCompletedSuccessfully: true })
        {
            Leave(connecting.Result);
            await _source.CloseAsync(connecting.Result).ConfigureAwait(false);
        }

        if (_replicated is not null)
        {
            await _replicated.DisposeAsync().ConfigureAwait(false);
        }

        await _source.DisposeAsync().ConfigureAwait(false);
        _deadlines.Dispose();
    }

    /// <summary>Runs a script, which Redis need not know. A caller that waits no longer leaves it behind: a wrong reply
    /// tells also when it comes late.</summary>
    internal async Task<RedisResult> EvaluateAsync(
        IConnectionMultiplexer connection,
        RedisScript script,
        RedisValue[] values,
        RedisKey[]? keys = null,
        bool byAny = false)
    {
        try
        {
            return await script.RunAnewAsync(connection.GetDatabase(), keys ?? [], values, byAny)
                .ConfigureAwait(false);
        }
        catch (MismatchedReplyException)
        {
            Abandon(connection);
            throw;
        }
    }

    /// <summary>Connects, and runs a script without arguments on the keys of a lock.</summary>
    internal async Task<RedisResult> EvaluateAsync(RedisScript script, LockKey key, string keyPrefix)
    {
        var connection = await ConnectAsync().ConfigureAwait(false);
        return await EvaluateAsync(connection, script, [RedisValue.Null], RedisKeys.AllOf(key, keyPrefix))
            .ConfigureAwait(false);
    }

    /// <summary>Drops a connection that mixes up replies: every later one would be wrong as well. The next call makes a
    /// new one, or waits until the application's was tested.</summary>
    private void Abandon(IConnectionMultiplexer connection)
    {
        lock (_gate)
        {
            if (Connection != connection)
            {
                return;
            }

            _connecting = _source.IsShared ? Task.Run(() => TestAsync(connection)) : null;
        }

        ForgetStanding();
        _log.ConnectionAbandoned(Name);
        BackgroundWork.Run(() => _source.CloseAsync(connection), _ => { });
    }

    /// <summary>StackExchange.Redis drops a connection by itself that does not give the reply it must, and makes a new
    /// one.</summary>
    private static async Task<IConnectionMultiplexer> TestAsync(IConnectionMultiplexer connection)
    {
        await ((Task)connection.ConfigureAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        RequireOneMaster(connection);
        return connection;
    }

    /// <summary>A connection string may name a master's replicas, or some servers of a cluster. Of several masters that
    /// do not know each other two clients may use different ones, and hold one lock.</summary>
    /// <exception cref="IOException">There are several.</exception>
    internal static void RequireOneMaster(IConnectionMultiplexer connection)
    {
        var masters = connection.GetServers().Count(
            static server => server is { IsConnected: true, IsReplica: false, ServerType: ServerType.Standalone });
        if (masters > 1)
        {
            throw new IOException(
                "the connection string names several masters; give each one of its own, for a Redlock quorum");
        }
    }

    internal static bool IsCluster(IConnectionMultiplexer connection) =>
        connection.GetServers().Any(static server => server.ServerType == ServerType.Cluster);

    private async Task<IConnectionMultiplexer> ConnectOnceAsync()
    {
        var connection = await _source.ConnectAsync().ConfigureAwait(false);
        try
        {
            RequireOneMaster(connection);
        }
        catch (IOException)
        {
            await _source.CloseAsync(connection).ConfigureAwait(false);
            throw;
        }

        connection.ConnectionFailed += OnLost;
        connection.ConnectionRestored += OnRestored;
        connection.ConfigurationChanged += OnConfigurationChanged;
        _wasUp = connection.IsConnected;
        WarnOnceOfGarnet(connection);
        Guard?.Monitor.Invalidate();
        return connection;
    }

    /// <summary>Neither <c>INFO</c> nor <c>CONFIG GET</c> shows the mode in which Garnet runs scripts. The client
    /// library learns the product when it connects, so this costs no round trip.</summary>
    private void WarnOnceOfGarnet(IConnectionMultiplexer? connection)
    {
        if (connection?.GetServers().Any(static server => server.GetProductVariant(out _) == ProductVariant.Garnet)
            == true && !Interlocked.Exchange(ref _hasWarnedOfGarnet, true))
        {
            _log.ScriptsMayNotBeAtomic(Name);
        }
    }

    private void Leave(IConnectionMultiplexer connection)
    {
        connection.ConnectionFailed -= OnLost;
        connection.ConnectionRestored -= OnRestored;
        connection.ConfigurationChanged -= OnConfigurationChanged;
    }

    private void OnLost(object? sender, ConnectionFailedEventArgs change) => Changed(isLost: true);

    private void OnRestored(object? sender, ConnectionFailedEventArgs change)
    {
        Changed(isLost: false);
        WarnOnceOfGarnet(Connection);
    }

    /// <summary>A replica may be the master now, whose connection was there before.</summary>
    private void OnConfigurationChanged(object? sender, EndPointEventArgs change) => Guard?.Monitor.Invalidate();

    private void Changed(bool isLost)
    {
        ForgetServer();

        // The client library also calls a first connection restored.
        if (Interlocked.Exchange(ref _isLost, isLost) != isLost)
        {
            _log.ConnectionChanged(Name, isLost ? "lost" : "restored");
        }
    }

    private void ForgetServer()
    {
        ForgetStanding();
        Guard?.Monitor.Invalidate();
    }
}
