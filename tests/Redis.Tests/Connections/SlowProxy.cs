using System.Net.Sockets;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>An HTTP proxy to a redis-server that takes its time for each new connection, as a TLS handshake over a long
/// distance does.</summary>
internal sealed class SlowProxy(RedisServer server, TimeSpan delay) : TcpRelay(server)
{
    /// <summary>The keyword of a connection string that leads through it.</summary>
    public string Tunnel => $"tunnel=http:{EndPoint}";

    protected override async Task<TcpClient> ConnectAsync(TcpClient client)
    {
        var stream = client.GetStream();
        var request = new byte[1024];
        for (var read = 0; !request.AsSpan(0, read).EndsWith("\r\n\r\n"u8);)
        {
            read += await stream.ReadAtLeastAsync(request.AsMemory(read), 1, cancellationToken: Stopping);
        }

        var asked = LivedTime.Now;
        await Poll.UntilAsync(() => LivedTime.Since(asked) >= delay, "the delay", LockRequests.Patience);
        await stream.WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray(), Stopping);
        return await base.ConnectAsync(client);
    }
}
