using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>Provides the connection to one master: either its own, or one that the application shares.</summary>
internal sealed class ConnectionSource : IAsyncDisposable
{
    private readonly Func<Task<IConnectionMultiplexer>> _connect;
    private readonly ConnectionFailureRecorder? _failures;
    private readonly SentinelTunnel? _sentinel;
    private readonly ConfigurationOptions? _configuration;

    /// <summary>Creates a source that opens its own connections.</summary>
    /// <param name="watchesReplicas">See <see cref="MasterRediscovery.CheckReplicasAsync"/>.</param>
    public ConnectionSource(ConfigurationOptions configuration, TimeProvider time, bool watchesReplicas = false)
    {
        configuration.SetDefaultPorts();

        // Commands fail at once while there is no connection, instead of waiting for one.
        configuration.BacklogPolicy = BacklogPolicy.FailFast;
        configuration.AbortOnConnectFail = false;

        // Masters are independent, so they need neither a configuration channel nor a tie-breaker, nor the rights for
        // them.
        configuration.ConfigurationChannel = "";
        configuration.TieBreaker = "";

        // The client library refuses CLUSTER NODES otherwise. This grants no right on the server.
        configuration.AllowAdmin = true;

        _configuration = configuration;
        _failures = new ConnectionFailureRecorder();
        configuration.LoggerFactory = _failures;
        _sentinel = configuration.Tunnel as SentinelTunnel;
        Name = NameOf(_sentinel?.EndPoints ?? configuration.EndPoints);
        ConnectTimeout = TimeSpan.FromMilliseconds(configuration.ConnectTimeout);
        Search = new MasterRediscovery(configuration, time) { WatchesReplicas = watchesReplicas };
        _connect = () => BackgroundWork.Detach(Search.ConnectAsync);
    }

    /// <summary>Creates a source for the application's connection, which is never closed here.</summary>
    public ConnectionSource(ApplicationConnection shared, TimeProvider time)
    {
        IsShared = true;
        Name = NameOf(shared.Current.GetEndPoints(configuredOnly: true));
        Search = new MasterRediscovery(options: null, time);
        Search.Add(shared.Current);
        _connect = async () =>
        {
            var connection = await shared.GetAsync().ConfigureAwait(false);
            Search.Add(connection);
            return connection;
        };
    }

    /// <summary>The master's address, for logs and the dashboard.</summary>
    public string Name { get; }

    /// <summary>Finds the master again after a failover.</summary>
    public MasterRediscovery Search { get; }

    /// <summary>The connect timeout. For the application's connection it is the client library's default.</summary>
    public TimeSpan ConnectTimeout { get; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether the connection belongs to the application.</summary>
    public bool IsShared { get; }

    /// <summary>Why the last connection attempt failed. Null if none has, and for the application's
    /// connection.</summary>
    public Exception? LastFailure => _failures?.Last;

    /// <inheritdoc cref="HandshakeAdvice.Of"/>
    public string AdviceOn(Exception error) =>
        _configuration is null ? "" : HandshakeAdvice.Of(LastFailure ?? error, _configuration);

    /// <summary>Opens a connection, or returns the application's. StackExchange.Redis reconnects by itself.</summary>
    public Task<IConnectionMultiplexer> ConnectAsync() => _connect();

    /// <summary>Whether a command may be sent now. The application's connection may buffer commands while it is down,
    /// whereas an owned connection fails them at once.</summary>
    public bool MaySend(IConnectionMultiplexer connection) => !IsShared || connection.IsConnected;

    /// <summary>Closes a connection, unless it belongs to the application.</summary>
    public Task CloseAsync(IConnectionMultiplexer connection) =>
        IsShared ? Task.CompletedTask : connection.CloseAsync(allowCommandsToComplete: false);

    /// <summary>Stops the search for the master, and closes the connection to Sentinel.</summary>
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
