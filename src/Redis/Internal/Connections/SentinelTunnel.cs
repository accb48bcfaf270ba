using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace LockActors.Redis;

/// <summary>Routes each connection to the master that Sentinel currently names, and closes open connections after a
/// failover.</summary>
/// <remarks>StackExchange.Redis by itself also connects to the replicas. It treats an old master that returns as the
/// master until Sentinel demotes it, about 10 s later, and held locks could be granted again there.</remarks>
internal sealed class SentinelTunnel : Tunnel, IAsyncDisposable
{
    private const int DefaultPort = 26379;
    private static readonly RedisChannel Switched = RedisChannel.Literal("+switch-master");

    private readonly Lock _gate = new();
    private readonly ConfigurationOptions _sentinels;
    private readonly string _service;
    private readonly ReconnectableSockets _open = new();
    private Task<ConnectionMultiplexer>? _connecting;
    private volatile EndPoint? _master;
    private int _failovers;
    private bool _disposed;

    private SentinelTunnel(ConfigurationOptions options)
    {
        _service = options.ServiceName!;
        _sentinels = options.Clone();
        _sentinels.User = options.SentinelUser;
        _sentinels.Password = options.SentinelPassword;
        _sentinels.AbortOnConnectFail = false;
        _sentinels.BacklogPolicy = BacklogPolicy.FailFast;

        // The Sentinels may share the master's password, which may come from a file that changes.
        _sentinels.BeforeSocketConnect += (_, _, _) => _sentinels.Password = options.SentinelPassword;

        // Every Sentinel is asked, and one that hangs must leave time to connect to the master.
        _sentinels.AsyncTimeout = Math.Min(options.AsyncTimeout, options.ConnectTimeout / 2);
    }

    /// <summary>The addresses of the Sentinels.</summary>
    public EndPointCollection EndPoints => _sentinels.EndPoints;

    /// <summary>Installs a tunnel in the options, if they name a Sentinel service.</summary>
    public static void Install(ConfigurationOptions options)
    {
        if (string.IsNullOrEmpty(options.ServiceName) || options.Tunnel is not null)
        {
            return;
        }

        for (var at = 0; at < options.EndPoints.Count; at++)
        {
            options.EndPoints[at] = WithPort(options.EndPoints[at]);
        }

        var tunnel = new SentinelTunnel(options);
        options.Tunnel = tunnel;
        options.ServiceName = null;

        // The client library sees a single server, wherever the master is.
        for (var at = options.EndPoints.Count - 1; at > 0; at--)
        {
            options.EndPoints.RemoveAt(at);
        }

        if (options.Ssl && string.IsNullOrWhiteSpace(options.SslHost))
        {
            var protocols = options.SslProtocols;
            var checks = options.CheckCertificateRevocation;
            options.SslClientAuthenticationOptions = host => new SslClientAuthenticationOptions
            {
                TargetHost = tunnel._master is { } master ? HostOf(master) : host,
                EnabledSslProtocols = protocols ?? default,
                CertificateRevocationCheckMode =
                    protocols is not null && checks ? X509RevocationMode.Online : X509RevocationMode.NoCheck,
            };
        }
    }

    /// <inheritdoc/>
    public override async ValueTask<EndPoint?> GetSocketConnectEndpointAsync(
        EndPoint endpoint, CancellationToken cancellationToken)
    {
        // A failover closes only open connections. If one came during the lookup, which a hanging Sentinel prolongs,
        // the answer may name the old master.
        while (true)
        {
            var failovers = Volatile.Read(ref _failovers);
            var master = await FindAsync().ConfigureAwait(false);
            if (failovers == Volatile.Read(ref _failovers))
            {
                return _master = master ?? endpoint;
            }
        }
    }

    /// <inheritdoc/>
    public override ValueTask BeforeSocketConnectAsync(
        EndPoint endPoint, ConnectionType connectionType, Socket? socket, CancellationToken cancellationToken)
    {
        if (socket is not null)
        {
            _open.Add(socket);
        }

        return default;
    }

    /// <inheritdoc/>
    public override ValueTask<Stream?> BeforeAuthenticateAsync(
        EndPoint endpoint, ConnectionType connectionType, Socket? socket, CancellationToken cancellationToken) =>
        Equals(_master, endpoint)
            ? throw new IOException($"Sentinel knows no master of the service '{_service}'")
            : default;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Task<ConnectionMultiplexer>? connecting;
        lock (_gate)
        {
            _disposed = true;
            connecting = _connecting;
            _connecting = null;
        }

        await ConnectionAttempts.CloseAsync(connecting, static sentinels => sentinels.DisposeAsync().AsTask())
            .ConfigureAwait(false);
    }

    private static EndPoint WithPort(EndPoint address) => address switch
    {
        DnsEndPoint { Port: 0 } dns => new DnsEndPoint(dns.Host, DefaultPort),
        IPEndPoint { Port: 0 } ip => new IPEndPoint(ip.Address, DefaultPort),
        _ => address,
    };

    private static string HostOf(EndPoint address) => address switch
    {
        DnsEndPoint dns => dns.Host,
        IPEndPoint ip => $"{ip.Address}",
        _ => "",
    };

    /// <summary>Finds the master's address, or null if no Sentinel names one. A Sentinel that started from an old file
    /// may name a former master, so the latest failover decides, and then the majority.</summary>
    /// <remarks>StackExchange.Redis swallows exceptions from this method.</remarks>
    private async Task<EndPoint?> FindAsync()
    {
        try
        {
            var sentinels = await SentinelsAsync().ConfigureAwait(false);
            var answers = await Task.WhenAll(
                sentinels.GetServers().Where(static server => server.IsConnected).Select(AskAsync))
                .ConfigureAwait(false);
            return answers.Where(static answer => answer.Master is not null)
                .GroupBy(static answer => answer.Master, static answer => answer.Epoch)
                .MaxBy(static epochs => (epochs.Max(), epochs.Count()))?.Key;
        }
        catch (Exception error)
            when (error is RedisException or TimeoutException or IOException or ObjectDisposedException)
        {
            // The connection attempt then goes to the Sentinel itself, and reports the cause.
            return null;
        }
    }

    private async Task<(EndPoint? Master, long Epoch)> AskAsync(IServer sentinel)
    {
        try
        {
            // The epoch is read first, so that an old address never gets a new epoch.
            var epoch = await EpochAsync(sentinel).ConfigureAwait(false);
            return (await sentinel.SentinelGetMasterAddressByNameAsync(_service).ConfigureAwait(false), epoch);
        }
        catch (Exception error) when (error is RedisException or TimeoutException)
        {
            return default;
        }
    }

    /// <summary>The number of the last failover that a Sentinel knows, or 0 if an ACL hides it.</summary>
    private async Task<long> EpochAsync(IServer sentinel)
    {
        try
        {
            var fields = await sentinel.SentinelMasterAsync(_service).ConfigureAwait(false);
            var text = Array.Find(fields, static field => field.Key == "config-epoch").Value;
            return long.TryParse(text, CultureInfo.InvariantCulture, out var epoch) ? epoch : 0;
        }
        catch (RedisServerException)
        {
            return 0;
        }
    }

    private Task<ConnectionMultiplexer> SentinelsAsync()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            return _connecting is null or { IsFaulted: true }
                ? _connecting = BackgroundWork.Detach(ConnectAsync)
                : _connecting;
        }
    }

    private async Task<ConnectionMultiplexer> ConnectAsync()
    {
        var sentinels = await ConnectionMultiplexer.SentinelConnectAsync(_sentinels).ConfigureAwait(false);
        try
        {
            await sentinels.GetSubscriber().SubscribeAsync(Switched, OnSwitched).ConfigureAwait(false);
            ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed), this);
            return sentinels;
        }
        catch
        {
            await sentinels.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Closes the connections to the old master, which keeps them open if it hangs or has not learned of its
    /// demotion. Connections that already lead to the new master stay.</summary>
    private void OnSwitched(RedisChannel channel, RedisValue message)
    {
        if ($"{message}".Split(' ') is [var service, .., var host, var port] && service == _service)
        {
            Interlocked.Increment(ref _failovers);
            _open.Reconnect(IPAddress.TryParse(host, out var address)
                ? new IPEndPoint(address, int.Parse(port, CultureInfo.InvariantCulture))
                : null);
        }
    }
}
