using System.Net.Sockets;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Makes the lease script read another key than the server's marker, so that it finds none.</summary>
internal sealed class MarkerHidingRelay(RedisServer server) : TcpRelay(server)
{
    private int _hidden;

    /// <summary>How many calls of the lease script named the marker.</summary>
    public int Hidden => Volatile.Read(ref _hidden);

    protected override async Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number)
    {
        var buffer = new byte[1 << 16];
        int read;
        while ((read = await client.ReadAsync(buffer, Stopping)) > 0)
        {
            Hide(buffer.AsSpan(0, read));
            await server.WriteAsync(buffer.AsMemory(0, read), Stopping);
        }
    }

    /// <summary>In a call of the lease script, the marker's name follows the letters of the verbs.</summary>
    private void Hide(Span<byte> request)
    {
        var marker = "F\r\n$14\r\n{lock:}:server"u8;
        if (request.IndexOf(marker) is >= 0 and var at)
        {
            request[at + marker.Length - 1] = (byte)'x';
            Interlocked.Increment(ref _hidden);
        }
    }
}
