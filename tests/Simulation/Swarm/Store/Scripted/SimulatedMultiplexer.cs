using System.Net;
using System.Reflection;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Simulation.Swarm;

/// <summary>One process's connection to a <see cref="SimulatedRedis"/>. It has the members of StackExchange.Redis that
/// the product uses, and throws for any other.</summary>
internal sealed class SimulatedMultiplexer
{
    private const int NoHashSlot = -1;

    private readonly World _world;
    private readonly SimulatedRedis _redis;
    private readonly StoreLink _link;
    private readonly EndPoint _address;
    private readonly IDatabase _database;
    private readonly IServer _server;
    private readonly ISubscriber _subscriber;
    private readonly List<(RedisChannel Channel, Action<RedisChannel, RedisValue> Handler)> _subscriptions = [];
    private EventHandler<ConnectionFailedEventArgs>? _failed;
    private EventHandler<ConnectionFailedEventArgs>? _restored;

    /// <summary>The restarts of the server that this connection leads to; null while it is closed.</summary>
    private int? _connectedTo;

    public SimulatedMultiplexer(World world, Node process, SimulatedRedis redis)
    {
        _world = world;
        _redis = redis;
        _link = new(world, process, redis.Access);
        _address = new DnsEndPoint($"{redis}.test", 6379);
        _connectedTo = redis.Access.IsDown ? null : redis.Restarts;
        Connection = Create<IConnectionMultiplexer>(CallConnection);
        _database = Create<IDatabase>(CallDatabase);
        _server = Create<IServer>(CallServer);
        _subscriber = Create<ISubscriber>(CallSubscriber);
        redis.StateChanged += () => process.After(world.Simulator.Between(0.001, 0.1), Reconnect);
        redis.Published += OnPublished;
    }

    public IConnectionMultiplexer Connection { get; }

    private bool IsConnected => _connectedTo is not null;

    private static T Create<T>(Func<string, object?[], object?> call)
    {
        var proxy = DispatchProxy.Create<T, DelegatingProxy>();
        ((DelegatingProxy)(object)proxy!).Send = (method, arguments) => call(method.Name, arguments);
        return proxy;
    }

    private object? CallConnection(string member, object?[] arguments) => member switch
    {
        "get_IsConnected" => IsConnected,
        "get_Configuration" => $"{_address}",
        nameof(IConnectionMultiplexer.GetEndPoints) => new[] { _address },
        nameof(IConnectionMultiplexer.GetHashSlot) => NoHashSlot,
        nameof(IConnectionMultiplexer.GetDatabase) => _database,
        nameof(IConnectionMultiplexer.GetServer) => _server,
        nameof(IConnectionMultiplexer.GetServers) => new[] { _server },
        nameof(IConnectionMultiplexer.GetSubscriber) => _subscriber,
        "add_ConnectionFailed" => _failed += (EventHandler<ConnectionFailedEventArgs>)arguments[0]!,
        "add_ConnectionRestored" => _restored += (EventHandler<ConnectionFailedEventArgs>)arguments[0]!,
        "add_ConfigurationChanged" => null,
        _ => throw Unsupported(member),
    };

    private object? CallServer(string member, object?[] arguments) => member switch
    {
        "get_IsConnected" => IsConnected,
        "get_IsReplica" => false,
        "get_ServerType" => ServerType.Standalone,
        "get_EndPoint" => _address,
        "get_ClusterConfiguration" => null,
        nameof(IServer.GetProductVariant) => ProductVariant.Redis,
        _ => throw Unsupported(member),
    };

    private object? CallDatabase(string member, object?[] arguments) => (member, arguments) switch
    {
        ("get_Database", _) => 0,
        (nameof(IDatabase.ScriptEvaluateAsync), [byte[] hash, RedisKey[] keys, RedisValue[] values, _]) =>
            SendAsync(values, sent => _redis.Evaluate(_link.Node, hash, keys, sent)),
        (nameof(IDatabase.ScriptEvaluateAsync), [string script, RedisKey[] keys, RedisValue[] values, _]) =>
            SendAsync(values, sent => _redis.Evaluate(_link.Node, script, keys, sent)),
        (nameof(IDatabase.StringGetAsync), [RedisKey key, _]) =>
            SendAsync([], _ => (RedisValue)_redis.Find($"{key}")?.Value),
        (nameof(IDatabase.KeyTimeToLiveAsync), [RedisKey key, _]) => SendAsync([], _ => _redis.TimeToLive($"{key}")),
        _ => throw Unsupported(member),
    };

    private object? CallSubscriber(string member, object?[] arguments)
    {
        switch (member, arguments)
        {
            case (nameof(ISubscriber.SubscribeAsync), [RedisChannel channel, Action<RedisChannel, RedisValue> on, _]):
                _subscriptions.Add((channel, on));
                return SendAsync([], static _ => true);
            case (nameof(ISubscriber.UnsubscribeAsync), [RedisChannel channel, Action<RedisChannel, RedisValue> on, _]):
                _subscriptions.Remove((channel, on));
                return Task.CompletedTask;
            case (nameof(ISubscriber.SubscribedEndpoint), _):
                return _address;
            default:
                throw Unsupported(member);
        }
    }

    /// <summary>The product treats any exception as a failure of Redis, so this one is also a finding.</summary>
    private NotSupportedException Unsupported(string member)
    {
        _world.Report.Add(Rule.NoError, $"the simulated connection lacks {member}");
        return new(member);
    }

    /// <summary>Runs a command at the server. It is lost if the server restarts before it arrives.</summary>
    private async Task<T> SendAsync<T>(RedisValue[] arguments, Func<RedisValue[], T> command)
    {
        var sent = arguments.ToArray();
        var sentTo = _connectedTo;
        var reply = sentTo is null ? null : await _link.CallAsync(Run).ConfigureAwait(false);
        return await (reply ?? throw NoAnswer()).ConfigureAwait(false);

        Task<T>? Run()
        {
            try
            {
                return sentTo == _redis.Restarts ? Task.FromResult(command(sent)) : null;
            }
            catch (RedisServerException error)
            {
                return Task.FromException<T>(error);
            }
        }
    }

    private RedisConnectionException NoAnswer() =>
        new(ConnectionFailureType.SocketFailure, CommandFlags.None, $"{_redis} has not answered");

    private void Reconnect()
    {
        if (IsConnected && (_redis.Access.IsDown || _connectedTo != _redis.Restarts))
        {
            _connectedTo = null;
            _failed?.Invoke(Connection, null!);
        }

        if (!IsConnected && !_redis.Access.IsDown)
        {
            _connectedTo = _redis.Restarts;
            _restored?.Invoke(Connection, null!);
        }
    }

    private void OnPublished(string name, string text)
    {
        foreach (var (channel, handler) in _subscriptions.Where(each => $"{each.Channel}" == name && IsConnected))
        {
            _link.Notify(() => handler(channel, text));
        }
    }
}
