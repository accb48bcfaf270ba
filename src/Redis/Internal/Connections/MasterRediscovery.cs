using System.Net;
using System.Runtime.CompilerServices;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Moves the connections of one Redis to its new master after a failover. A demoted master keeps its
/// connections open, while the new master is another server in the connection string, or another one behind the same
/// address.</summary>
internal sealed class MasterRediscovery
{
    private const int MostConfigureTries = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The timeout of a replica's check. A replica that hangs must not fail the grant that waits for its
    /// check.</summary>
    private static readonly TimeSpan ReplicaTimeout = TimeSpan.FromMilliseconds(400);

    private readonly ConfigurationOptions? _options;
    private readonly TimeProvider _time;
    private readonly ReconnectableSockets _sockets = new();

    /// <summary>Weak references, so that closed connections are collected.</summary>
    private readonly ConditionalWeakTable<IConnectionMultiplexer, MasterRediscovery> _connections = [];
    private bool _isUnderWay;

    /// <param name="options">The options for new connections; null for the application's connection, which is never
    /// closed here.</param>
    public MasterRediscovery(ConfigurationOptions? options, TimeProvider time)
    {
        _options = options;
        _time = time;
        options?.BeforeSocketConnect += (_, _, socket) => _sockets.Add(socket);
    }

    /// <summary>Raised when another server of the connection string has become the master.</summary>
    public event Action? Found;

    /// <summary>Whether <see cref="CheckReplicasAsync"/> has an effect.</summary>
    public bool WatchesReplicas { get; init; }

    /// <summary>Whether one of the connections reaches only replicas.</summary>
    public bool HasNoMaster => Connected.Any(static connection => !MastersOf(connection).Any());

    private IEnumerable<IConnectionMultiplexer> Connected =>
        _connections.Select(static entry => entry.Key).Where(static connection => connection.IsConnected);

    /// <summary>The one master that all connections lead to, or null.</summary>
    private EndPoint? Master =>
        !HasNoMaster && Connected.SelectMany(MastersOf).Distinct().ToArray() is [var master] ? master : null;

    /// <summary>Opens a connection. StackExchange.Redis reconnects by itself.</summary>
    public async Task<IConnectionMultiplexer> ConnectAsync()
    {
        var connection = await ConnectionMultiplexer.ConnectAsync(_options!).ConfigureAwait(false);
        connection.ConfigurationChanged += (_, _) => BeginIfLost();
        Add(connection);
        BeginIfLost();
        return connection;
    }

    public void Add(IConnectionMultiplexer connection) => _connections.TryAdd(connection, this);

    /// <summary>Forgets all connections, which ends the search.</summary>
    public void Clear() => _connections.Clear();

    /// <summary>Starts a search if the client library knows of no master.</summary>
    public void BeginIfLost()
    {
        if (HasNoMaster)
        {
            Begin();
        }
    }

    /// <summary>Searches in the background, once a second, until there is a master.</summary>
    public void Begin()
    {
        if (!Interlocked.Exchange(ref _isUnderWay, true))
        {
            _ = BackgroundWork.Detach(SearchAsync);
        }
    }

    /// <summary>Makes the client library notice a replica that has been promoted, which it would do only within a
    /// minute. If the old master still answers, both would grant locks meanwhile.</summary>
    public Task CheckReplicasAsync(IConnectionMultiplexer connection) =>
        Task.WhenAll(WatchedReplicasOf(connection).Select(replica => CheckReplicaAsync(connection, replica)));

    public bool WatchesReplicasOf(IConnectionMultiplexer connection) => WatchedReplicasOf(connection).Any();

    private static IEnumerable<EndPoint> MastersOf(IConnectionMultiplexer connection) => connection.GetServers()
        .Where(static server => server is { IsConnected: true, IsReplica: false })
        .Select(static server => server.EndPoint);

    private IEnumerable<IServer> WatchedReplicasOf(IConnectionMultiplexer connection) => WatchesReplicas
        ? connection.GetServers().Where(static server => server is { IsConnected: true, IsReplica: true })
        : [];

    private async Task CheckReplicaAsync(IConnectionMultiplexer connection, IServer replica)
    {
        var roles = replica.InfoRawAsync("replication").Observed();
        await ((Task)roles).WaitAsync(ReplicaTimeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!roles.IsCompletedSuccessfully
            || (await roles.ConfigureAwait(false))?.Contains("role:master", StringComparison.Ordinal) != true)
        {
            return;
        }

        // The call has no effect while another one is under way.
        await connection.ConfigureAsync().ConfigureAwait(false);
        for (var tries = 1; replica is { IsConnected: true, IsReplica: true } && tries < MostConfigureTries; tries++)
        {
            await Task.Delay(ReplicaTimeout / MostConfigureTries, _time).ConfigureAwait(false);
            await connection.ConfigureAsync().ConfigureAwait(false);
        }

        Found?.Invoke();
        Begin();
    }

    private async Task SearchAsync()
    {
        await ProbeAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(Pause, _time).ConfigureAwait(false);
        Volatile.Write(ref _isUnderWay, false);
        BeginIfLost();
    }

    private async Task ProbeAsync()
    {
        if (!Connected.Any())
        {
            return;
        }

        var before = Master;
        await Task.WhenAll(Connected.Select(static connection => connection.ConfigureAsync())).ConfigureAwait(false);

        // While the address leads to no master either, the connections stay open, so that errors name the cause.
        var leadsToNewMaster = !IsFound() && await LeadsToMasterAsync().ConfigureAwait(false);
        if (IsFound())
        {
            Found?.Invoke();
        }
        else if (leadsToNewMaster)
        {
            _sockets.Reconnect();
        }

        bool IsFound() => Master is { } now && !now.Equals(before);
    }

    /// <summary>Whether a new connection reaches a master.</summary>
    private async Task<bool> LeadsToMasterAsync()
    {
        if (_options is null)
        {
            return false;
        }

        var fresh = await ConnectionMultiplexer.ConnectAsync(_options).ConfigureAwait(false);
        await using (fresh.ConfigureAwait(false))
        {
            return MastersOf(fresh).Count() == 1;
        }
    }
}
