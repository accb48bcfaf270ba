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
    private string? _trigger;
    private int _newestConnection;
    private int _firstTriggeringConnection;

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

    /// <summary>Withholds the first request that contains a text, and all requests after it.</summary>
    public void WithholdFrom(string text) => Volatile.Write(ref _trigger, text);

    /// <summary>Like <see cref="WithholdFrom"/>, but ignores the text on the connections that are in use now.</summary>
    public void WithholdAfterReconnectFrom(string text)
    {
        lock (_lock)
        {
            _firstTriggeringConnection = _newestConnection + 1;
            _trigger = text;
        }
    }

    public void Deliver() => _gate?.TrySetResult();

    /// <summary>Delivers the withheld requests, and withholds again from the next one that contains a text.</summary>
    public void DeliverUpTo(string text)
    {
        lock (_lock)
        {
            _withheld.Clear();
            _trigger = text;
            Deliver();
        }
    }

    public Task UntilWithheldAsync(string text) => Poll.UntilAsync(
        () => Withheld.Contains(text, StringComparison.Ordinal), $"a request with {text}", LockRequests.Patience);

    protected override Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number)
    {
        var requests = Channel.CreateUnbounded<byte[]>();
        return Task.WhenAny(ReadAsync(client, requests, number), WriteAsync(requests, server));
    }

    private async Task ReadAsync(NetworkStream client, ChannelWriter<byte[]> requests, int connection)
    {
        var buffer = new byte[1 << 16];
        while (await client.ReadAsync(buffer, Stopping) is > 0 and var read)
        {
            Note(Encoding.Latin1.GetString(buffer, 0, read), connection);
            requests.TryWrite(buffer[..read]);
        }
    }

    private void Note(string request, int connection)
    {
        lock (_lock)
        {
            _newestConnection = Math.Max(_newestConnection, connection);
            if (_trigger is { } text && connection >= _firstTriggeringConnection
                && request.Contains(text, StringComparison.Ordinal))
            {
                _trigger = null;
                Withhold();
            }

            if (_gate is { Task.IsCompleted: false })
            {
                _withheld[connection] = _withheld.GetValueOrDefault(connection) + request;
            }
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
