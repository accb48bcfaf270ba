using System.Net.Sockets;
using System.Threading.Channels;
using LockActors.TestKit;

namespace LockActors.Conformance;

/// <summary>Delays all bytes to and from a server on this machine by <see cref="NetworkLatency"/>.</summary>
/// <param name="port">The server's port.</param>
public sealed class DelayingRelay(int port) : TcpRelay(port)
{
    /// <inheritdoc/>
    protected override Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number) =>
        CarryAsync(client, server);

    /// <inheritdoc/>
    protected override Task CarryRepliesAsync(NetworkStream server, NetworkStream client, int number) =>
        CarryAsync(server, client);

    /// <summary>Reads on while earlier bytes wait, so that the delays of pipelined messages do not add up.</summary>
    private async Task CarryAsync(NetworkStream from, NetworkStream to)
    {
        var chunks = Channel.CreateUnbounded<(Task Delay, byte[] Bytes)>();
        var reading = ReadAsync(from, chunks.Writer);
        await foreach (var (delay, bytes) in chunks.Reader.ReadAllAsync(Stopping))
        {
            await delay;
            await to.WriteAsync(bytes, Stopping);
        }

        await reading;
    }

    private async Task ReadAsync(NetworkStream from, ChannelWriter<(Task, byte[])> chunks)
    {
        var buffer = new byte[16 * 1024];
        try
        {
            while (await from.ReadAsync(buffer, Stopping) is > 0 and var count)
            {
                chunks.TryWrite((NetworkLatency.PassAsync(), buffer[..count]));
            }
        }
        finally
        {
            chunks.Complete();
        }
    }
}
