using System.Net.Sockets;
using System.Threading.Channels;

namespace LockActors.TestKit;

/// <summary>The network path from a server to its replica or its clients. What the server writes can be long on its
/// way, or not arrive.</summary>
public sealed class ReplicationPath : TcpRelay
{
    private readonly PreciseDelay? _latency;
    private volatile TaskCompletionSource _isWhole = new();

    /// <param name="latency">The delay of each reply. Unlike <see cref="Lag"/>, which is polled, it is exact enough for
    /// a millisecond. The delays of pipelined replies overlap.</param>
    internal ReplicationPath(int port, TimeSpan latency)
        : base(port)
    {
        _latency = latency > TimeSpan.Zero ? new(latency) : null;
        Mend();
    }

    /// <summary>How long each write is on its way. Default: no longer than it is.</summary>
    public TimeSpan Lag { get; set; }

    /// <summary>Opens a path.</summary>
    /// <param name="master">Where replicas connect to by it.</param>
    public static ReplicationPath To(RedisServer master) => new(master.Port, TimeSpan.Zero);

    /// <summary>Opens a path for the clients of a Redis.</summary>
    /// <param name="latency">The delay of each reply.</param>
    public static ReplicationPath To(RedisServer server, TimeSpan latency) => new(server.Port, latency);

    /// <summary>Opens a path for the clients of a database.</summary>
    /// <param name="latency">The delay of each reply.</param>
    public static ReplicationPath To(PostgresServer server, TimeSpan latency) => new(server.Port, latency);

    /// <summary>Nothing arrives from now on, either way, and no connection ends.</summary>
    public void Cut() => _isWhole = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>What was held up arrives now.</summary>
    public void Mend() => _isWhole.TrySetResult();

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _latency?.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number)
    {
        var buffer = new byte[1 << 16];
        int read;
        while ((read = await client.ReadAsync(buffer, Stopping)) > 0)
        {
            await _isWhole.Task.WaitAsync(Stopping);
            await server.WriteAsync(buffer.AsMemory(0, read), Stopping);
        }
    }

    /// <inheritdoc/>
    protected override async Task CarryRepliesAsync(NetworkStream server, NetworkStream client, int number)
    {
        var underWay = Channel.CreateUnbounded<Chunk>();
        var arriving = ArriveAsync(underWay.Reader, client);
        var buffer = new byte[1 << 16];
        int read;
        while ((read = await server.ReadAsync(buffer, Stopping)) > 0)
        {
            underWay.Writer.TryWrite(new(
                buffer[..read], TimeProvider.System.GetTimestamp(), _latency?.WaitAsync() ?? Task.CompletedTask));
        }

        underWay.Writer.Complete();
        await arriving;
    }

    private async Task ArriveAsync(ChannelReader<Chunk> underWay, NetworkStream replica)
    {
        await foreach (var (bytes, sent, latency) in underWay.ReadAllAsync(Stopping))
        {
            await latency;

            // Real time, as for WAIT: lived time would stretch the lag beyond its limit on a busy machine.
            await Poll.UntilAsync(() => TimeProvider.System.GetElapsedTime(sent) >= Lag, "the lag", Lag * 100);
            await _isWhole.Task.WaitAsync(Stopping);
            await replica.WriteAsync(bytes, Stopping);
        }
    }

    private readonly record struct Chunk(byte[] Bytes, long Sent, Task Latency);
}
