using System.Net;
using System.Runtime.CompilerServices;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Brings the connections to one Redis back to its master. A master that became a replica keeps its
/// connections, while another server that they name, or another one behind the same address, has taken over.</summary>
internal sealed class MasterRediscovery
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ConfigurationOptions? _options;
    private readonly TimeProvider _time;
    private readonly OpenSockets _sockets = new();

    /// <summary>Closed ones go by themselves.</summary>
    private readonly ConditionalWeakTable<IConnectionMultiplexer, MasterRediscovery> _connections = [];
    private bool _isUnderWay;

    /// <param name="options">How connections are made; null for the application's, which is never ended here.</param>
    /// <param name="time">The clocks.</param>
    public MasterRediscovery(ConfigurationOptions? options, TimeProvider time)
    {
        _options = options;
        _time = time;
        options?.BeforeSocketConnect += (_, _, socket) => _sockets.Add(socket);
    }

    /// <summary>Another of the servers that the connections name is the master now.</summary>
    public event Action? Found;

    /// <summary>Whether only replicas are left behind one of the connections.</summary>
    public bool HasNoMaster => Connected.Any(static connection => !MastersOf(connection).Any());

    private IEnumerable<IConnectionMultiplexer> Connected =>
        _connections.Select(static entry => entry.Key).Where(static connection => connection.IsConnected);

    /// <summary>The one master that all connections lead to; otherwise null.</summary>
    private EndPoint? Master =>
        !HasNoMaster && Connected.SelectMany(MastersOf).Distinct().ToArray() is [var master] ? master : null;

    /// <summary>Makes a connection. StackExchange.Redis goes on trying by itself.</summary>
    public async Task<IConnectionMultiplexer> ConnectAsync()
    {
        var connection = await ConnectionMultiplexer.ConnectAsync(_options!).ConfigureAwait(false);
        connection.ConfigurationChanged += (_, _) => BeginIfLost();
        Add(connection);
        BeginIfLost();
        return connection;
    }

    public void Add(IConnectionMultiplexer connection) => _connections.TryAdd(connection, this);

    /// <summary>Lets go of all connections, which ends the search.</summary>
    public void Clear() => _connections.Clear();

    /// <summary>Searches if the client library knows that there is no master.</summary>
    public void BeginIfLost()
    {
        if (HasNoMaster)
        {
            Begin();
        }
    }

    /// <summary>Searches in the background, once a second until there is a master.</summary>
    public void Begin()
    {
        if (!Interlocked.Exchange(ref _isUnderWay, true))
        {
            _ = BackgroundWork.Detach(SearchAsync);
        }
    }

    private static IEnumerable<EndPoint> MastersOf(IConnectionMultiplexer connection) => connection.GetServers()
        .Where(static server => server is { IsConnected: true, IsReplica: false })
        .Select(static server => server.EndPoint);

    private async Task SearchAsync()
    {
        await LookAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(Pause, _time).ConfigureAwait(false);
        Volatile.Write(ref _isUnderWay, false);
        BeginIfLost();
    }

    private async Task LookAsync()
    {
        if (!Connected.Any())
        {
            return;
        }

        var before = Master;
        await Task.WhenAll(Connected.Select(static connection => connection.ConfigureAsync())).ConfigureAwait(false);

        // While the address leads to no master either, the connections stay: they tell operators why.
        var isElsewhere = !IsFound() && await LeadsToMasterAsync().ConfigureAwait(false);
        if (IsFound())
        {
            Found?.Invoke();
        }
        else if (isElsewhere)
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
