using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using StackExchange.Redis;

namespace LockActors.Simulation.Swarm;

/// <summary>Calls a Redis without the thread pool, whose only thread belongs to the simulation. StackExchange.Redis
/// needs the pool for its replies and its heartbeat.</summary>
internal sealed class BlockingRedisClient : IDisposable
{
    private readonly TcpClient _socket = new() { NoDelay = true };
    private readonly BufferedStream _stream;

    public BlockingRedisClient(int port)
    {
        _socket.Connect(IPAddress.Loopback, port);
        _stream = new(_socket.GetStream(), bufferSize: 1 << 16);
    }

    /// <exception cref="InvalidOperationException">Redis has replied with an error.</exception>
    public RedisResult Call(IReadOnlyCollection<RedisValue> command)
    {
        WriteLine('*', command.Count);
        foreach (var word in command)
        {
            var bytes = (byte[]?)word ?? [];
            WriteLine('$', bytes.Length);
            _stream.Write(bytes);
            _stream.Write("\r\n"u8);
        }

        _stream.Flush();
        return Read();
    }

    public void Dispose()
    {
        _stream.Dispose();
        _socket.Dispose();
    }

    private static long Number(string line) => long.Parse(line.AsSpan(1), CultureInfo.InvariantCulture);

    private void WriteLine(char kind, int length) => _stream.Write(Encoding.ASCII.GetBytes($"{kind}{length}\r\n"));

    private RedisResult Read() => ReadLine() switch
    {
        "$-1" => RedisResult.Create(RedisValue.Null, ResultType.BulkString),
        ['+', .. var status] => RedisResult.Create(status, ResultType.SimpleString),
        [':', ..] line => RedisResult.Create(Number(line), ResultType.Integer),
        ['$', ..] line => RedisResult.Create(ReadBytes(Number(line)), ResultType.BulkString),
        ['*', ..] line => RedisResult.Create(Enumerable.Range(0, (int)Number(line)).Select(_ => Read()).ToArray()),
        var error => throw new InvalidOperationException($"Redis has replied {error}"),
    };

    private RedisValue ReadBytes(long count)
    {
        var bytes = new byte[count];
        _stream.ReadExactly(bytes);
        ReadLine();
        return bytes;
    }

    private string ReadLine()
    {
        var line = new StringBuilder();
        for (var next = _stream.ReadByte(); next != '\n'; next = _stream.ReadByte())
        {
            line.Append(next < 0 ? throw new EndOfStreamException("Redis has closed the connection.") : (char)next);
        }

        return line.ToString(0, line.Length - 1);
    }
}
