using System.Collections.Concurrent;
using System.Net.Sockets;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Http;

/// <summary>A relay to an HTTP server that can reset its connections, or discard the requests.</summary>
internal sealed class BreakableRelay(int port) : TcpRelay(port)
{
    private readonly ConcurrentQueue<Socket> _sockets = [];

    public Uri Address => new($"http://{EndPoint}");

    /// <summary>Whether requests are discarded instead of forwarded.</summary>
    public bool Silent { get; init; }

    /// <summary>Resets all open connections.</summary>
    public void Cut()
    {
        // A client may connect again at once, and that connection must stay.
        foreach (var socket in _sockets.ToArray())
        {
            socket.Close(timeout: 0);
        }
    }

    protected override Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number)
    {
        _sockets.Enqueue(client.Socket);
        _sockets.Enqueue(server.Socket);
        return CopyAsync(client, Silent ? Stream.Null : server);
    }

    protected override Task CarryRepliesAsync(NetworkStream server, NetworkStream client, int number) =>
        CopyAsync(server, client);

    /// <summary>Asynchronous, so that a socket that was just cut fails the task instead of the call.</summary>
    private async Task CopyAsync(Stream from, Stream to) => await from.CopyToAsync(to, Stopping);
}
