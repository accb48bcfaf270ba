using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Where the connection to a master comes from: it is made here, or it is one of the application's.</summary>
internal sealed class ConnectionSource : IAsyncDisposable
{
    private readonly Func<Task<IConnectionMultiplexer>> _connect;
    private readonly ConnectionFailures? _failures;
    private readonly SentinelTunnel? _sentinel;

    /// <param name="configuration">Where the master is.</param>
    /// <param name="time">The clocks.</param>
    public ConnectionSource(ConfigurationOptions configuration, TimeProvider time)
    {
        configuration.SetDefaultPorts();

        // Commands fail at once while there is no connection, instead of waiting for one.
        configuration.BacklogPolicy = BacklogPolicy.FailFast;
        configuration.AbortOnConnectFail = false;

        // Each master stands alone: it is not told by another which one is the master, and needs no rights for that.
        configuration.ConfigurationChannel = "";
        configuration.TieBreaker = "";

        // The client library refuses CLUSTER NODES otherwise. This grants no right on the server.
        configuration.AllowAdmin = true;

        configuration.LoggerFactory = _failures = new ConnectionFailures();
        _sentinel = configuration.Tunnel as SentinelTunnel;
        Name = NameOf(_sentinel?.EndPoints ?? configuration.EndPoints);
        ConnectTimeout = TimeSpan.FromMilliseconds(configuration.ConnectTimeout);
        Search = new MasterRediscovery(configuration, time);
        _connect = () => BackgroundWork.Detach(Search.ConnectAsync);
    }

    /// <param name="connection">The application's connection, which stays open whatever happens here.</param>
    /// <param name="time">The clocks.</param>
    public ConnectionSource(IConnectionMultiplexer connection, TimeProvider time)
    {
        IsShared = true;
        Name = NameOf(connection.GetEndPoints(configuredOnly: true));
        Search = new MasterRediscovery(options: null, time);
        Search.Add(connection);
        _connect = () => Task.FromResult(connection);
    }

    /// <summary>The address, for logs and pages.</summary>
    public string Name { get; }

    /// <summary>What brings its connections back to the master.</summary>
    public MasterRediscovery Search { get; }

    /// <summary>How long it may take to connect; for the application's, the client library's default.</summary>
    public TimeSpan ConnectTimeout { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether the connection is the application's.</summary>
    public bool IsShared { get; }

    /// <summary>Why the last attempt at a connection failed; null when there was none, and for the application's.
    /// </summary>
    public Exception? LastFailure => _failures?.Last;

    /// <summary>Makes a connection, or hands out the application's. StackExchange.Redis goes on trying by
    /// itself.</summary>
    public Task<IConnectionMultiplexer> ConnectAsync() => _connect();

    /// <summary>Whether a command may be given to a connection. While the application's is lost, it may keep commands
    /// for later; one that was made here refuses them by itself.</summary>
    public bool MaySend(IConnectionMultiplexer connection) => !IsShared || connection.IsConnected;

    /// <summary>Closes a connection that was made here.</summary>
    public Task CloseAsync(IConnectionMultiplexer connection) =>
        IsShared ? Task.CompletedTask : connection.CloseAsync(allowCommandsToComplete: false);

    /// <summary>Closes what finds the master.</summary>
    public ValueTask DisposeAsync()
    {
        Search.Clear();
        return _sentinel?.DisposeAsync() ?? default;
    }

    private static string NameOf(IEnumerable<System.Net.EndPoint> endPoints) =>
        string.Join(',', endPoints.Select(static endPoint => endPoint switch
        {
            System.Net.DnsEndPoint dns => $"{dns.Host}:{dns.Port}",
            _ => endPoint.ToString() ?? "?",
        }));
}
