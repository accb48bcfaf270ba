using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace LockActors.Redis;

/// <summary>Tracks the sockets of Redis connections, in order to force a reconnect. The client library has no call for
/// that.</summary>
internal sealed class ReconnectableSockets
{
    /// <summary>Weak references, so that closed sockets are collected.</summary>
    private readonly ConditionalWeakTable<Socket, ReconnectableSockets> _open = [];

    public void Add(Socket socket) => _open.TryAdd(socket, this);

    /// <summary>Shuts the sockets down. The client library then reconnects, and restores its subscriptions.</summary>
    /// <param name="master">An address whose sockets stay open. Default: none.</param>
    public void Reconnect(IPEndPoint? master = null)
    {
        foreach (var (socket, _) in _open)
        {
            try
            {
                if (master is null || socket.RemoteEndPoint is not IPEndPoint far || far.Port != master.Port
                    || !far.Address.MapToIPv6().Equals(master.Address.MapToIPv6()))
                {
                    socket.Shutdown(SocketShutdown.Both);
                }
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                // The socket is already closed, or not yet connected.
            }
        }
    }
}
