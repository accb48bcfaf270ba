using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace LockActors.Redis;

/// <summary>The sockets of some connections to Redis. The client library has no call that makes them anew.</summary>
internal sealed class OpenSockets
{
    /// <summary>Ended ones go by themselves.</summary>
    private readonly ConditionalWeakTable<Socket, OpenSockets> _open = [];

    public void Add(Socket socket) => _open.TryAdd(socket, this);

    /// <summary>Ends all: the client library connects again, and keeps its subscriptions.</summary>
    /// <param name="master">Where a socket may lead and stay. Default: nowhere.</param>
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
                // It has ended, or is not made yet.
            }
        }
    }
}
