using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A relay that can withhold requests from Redis, and shows what it withholds. Messages from Redis
/// pass.</summary>
internal sealed class WithholdingRelay(RedisServer server) : TcpRelay(server)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, string> _withheld = [];
    private volatile TaskCompletionSource? _gate;

    /// <summary>The requests since <see cref="Withhold"/>, as text.</summary>
    public string Withheld
    {
        get
        {
            lock (_lock)
            {
                return string.Concat(_withheld.Values);
            }
        }
    }

    public void Withhold() => _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Deliver() => _gate?.TrySetResult();

    protected override Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number)
    {
        var requests = Channel.CreateUnbounded<byte[]>();
        return Task.WhenAny(ReadAsync(client, requests, number), WriteAsync(requests, server));
    }

    protected override Task CarryRepliesAsync(NetworkStream server, NetworkStream client, int number) =>
        server.CopyToAsync(client, Stopping);

    private async Task ReadAsync(NetworkStream client, ChannelWriter<byte[]> requests, int connection)
    {
        var buffer = new byte[1 << 16];
        while (await client.ReadAsync(buffer, Stopping) is > 0 and var read)
        {
            if (_gate is { Task.IsCompleted: false })
            {
                lock (_lock)
                {
                    _withheld[connection] =
                        _withheld.GetValueOrDefault(connection) + Encoding.Latin1.GetString(buffer, 0, read);
                }
            }

            requests.TryWrite(buffer[..read]);
        }
    }

    private async Task WriteAsync(ChannelReader<byte[]> requests, NetworkStream server)
    {
        await foreach (var request in requests.ReadAllAsync(Stopping))
        {
            await (_gate?.Task ?? Task.CompletedTask).WaitAsync(Stopping);
            await server.WriteAsync(request, Stopping);
        }
    }
}
