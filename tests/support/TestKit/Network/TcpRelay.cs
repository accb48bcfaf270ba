using System.Net;
using System.Net.Sockets;

namespace LockActors.TestKit;

/// <summary>A TCP proxy for a server on loopback. It forwards all bytes unchanged, unless a derived class overrides
/// how a connection is opened or carried.</summary>
public abstract class TcpRelay : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _accepting;
    private volatile int _serverPort;
    private int _accepted;

    /// <summary>Starts to listen.</summary>
    /// <param name="server">The server behind it.</param>
    protected TcpRelay(RedisServer server)
        : this(server.Port)
    {
    }

    /// <summary>The same for any server on a port of this machine.</summary>
    protected TcpRelay(int port)
    {
        _serverPort = port;
        Listener.Start();
        _accepting = AcceptAsync();
    }

    /// <summary>Where to connect: <c>127.0.0.1:port</c>.</summary>
    public string EndPoint => $"{Listener.LocalEndpoint}";

    /// <summary>The port of <see cref="EndPoint"/>.</summary>
    public int Port => ((IPEndPoint)Listener.LocalEndpoint).Port;

    /// <summary>How many connections were accepted so far.</summary>
    public int Connections => Volatile.Read(ref _accepted);

    /// <summary>What takes the connections.</summary>
    protected TcpListener Listener { get; } = new(IPAddress.Loopback, port: 0);

    /// <summary>Ends with the relay.</summary>
    protected CancellationToken Stopping => _stop.Token;

    /// <summary>Leads new connections to another server, as a cloud's endpoint does. Open ones stay.</summary>
    public void LeadTo(RedisServer server) => LeadTo(server.Port);

    /// <summary>The same for any server on a port of this machine.</summary>
    public void LeadTo(int port) => _serverPort = port;

    /// <inheritdoc/>
    public virtual async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;

        // Not earlier: it may have accepted a connection just now, and a listener that is stopped accepts no next one.
        Listener.Dispose();
        _stop.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Waits until the next connection may be accepted.</summary>
    protected virtual Task MayAcceptAsync() => Task.CompletedTask;

    /// <summary>Opens the connection to the server for a client that has just connected.</summary>
    protected virtual Task<TcpClient> ConnectAsync(TcpClient client) => ConnectAsync(_serverPort);

    /// <summary>Opens a connection to a port of this machine.</summary>
    protected async Task<TcpClient> ConnectAsync(int port)
    {
        var server = new TcpClient { NoDelay = true };
        try
        {
            await server.ConnectAsync(IPAddress.Loopback, port, Stopping);
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    /// <summary>Carries what the client sends.</summary>
    /// <param name="client">Where it comes from.</param>
    /// <param name="server">Where it goes.</param>
    /// <param name="number">Which connection this is, from 1.</param>
    protected virtual Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number) =>
        client.CopyToAsync(server, Stopping);

    /// <summary>Carries what the server sends.</summary>
    /// <param name="server">Where it comes from.</param>
    /// <param name="client">Where it goes.</param>
    /// <param name="number">Which connection this is, from 1.</param>
    protected virtual Task CarryRepliesAsync(NetworkStream server, NetworkStream client, int number) =>
        server.CopyToAsync(client, Stopping);

    private async Task AcceptAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                await MayAcceptAsync();
                var client = await Listener.AcceptTcpClientAsync(Stopping);
                connections.Add(CarryAsync(client, Interlocked.Increment(ref _accepted)));
            }
        }
        catch (Exception error) when (error is OperationCanceledException or SocketException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task CarryAsync(TcpClient client, int number)
    {
        using var near = client;
        near.NoDelay = true;
        try
        {
            using var far = await ConnectAsync(near);

            // Before any read: a socket that was found reset gives no stream.
            var (asking, asked) = (near.GetStream(), far.GetStream());
            await Task.WhenAny(CarryRequestsAsync(asking, asked, number), CarryRepliesAsync(asked, asking, number));
        }
        catch (Exception error) when (error is OperationCanceledException or IOException or SocketException)
        {
            // The client or the server has closed its connection.
        }
    }
}
