using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace LockActors.TestKit;

/// <summary>The network path to a redis-server. It can fall silent, as a firewall does that forgot a connection, and it
/// can let the server's wall clock seem stepped: Redis counts its uptime on that.</summary>
public sealed partial class RedisPath : TcpRelay
{
    private readonly List<TcpClient> _unanswered = [];
    private volatile TaskCompletionSource _isOpen = Opened();
    private long _stepSeconds;
    private int _silentBefore;

    private RedisPath(RedisServer server)
        : base(server)
    {
    }

    /// <summary>How long scripts take that Redis knows, as in a program that has just started on a busy machine.
    /// Default: no longer than they do.</summary>
    public TimeSpan ScriptDelay { get; set; }

    /// <summary>Opens a path.</summary>
    /// <param name="server">Where it leads.</param>
    public static RedisPath To(RedisServer server) => new(server);

    /// <summary>How far the wall clock of the server's host is ahead of what it was when the server started.</summary>
    public void StepClock(TimeSpan step) => Volatile.Write(ref _stepSeconds, (long)step.TotalSeconds);

    /// <summary>Drops what is sent on every connection that is open now, both ways, and resets none.</summary>
    public void DropOpenConnections() => Volatile.Write(ref _silentBefore, Connections);

    /// <summary>Drops everything, also what asks for a new connection: Linux does so by itself while too many wait to
    /// be accepted.</summary>
    public async Task DropAllAsync()
    {
        _isOpen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Listener.Server.Listen(0);

        // One that is accepted already, and one that waits.
        for (var i = 0; i < 2; i++)
        {
            var client = new TcpClient();
            _unanswered.Add(client);
            await client.ConnectAsync((IPEndPoint)Listener.LocalEndpoint);
        }

        DropOpenConnections();
    }

    /// <summary>Carries connections again that are made from now on.</summary>
    public void Mend()
    {
        DropOpenConnections();
        _unanswered.ForEach(static client => client.Dispose());
        Listener.Server.Listen(int.MaxValue);
        _isOpen.TrySetResult();
    }

    /// <inheritdoc/>
    public override ValueTask DisposeAsync()
    {
        _unanswered.ForEach(static client => client.Dispose());
        return base.DisposeAsync();
    }

    /// <inheritdoc/>
    protected override Task MayAcceptAsync() => _isOpen.Task.WaitAsync(Stopping);

    /// <inheritdoc/>
    protected override Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number) =>
        CarryAsync(client, server, number);

    /// <inheritdoc/>
    protected override Task CarryRepliesAsync(NetworkStream server, NetworkStream client, int number) =>
        CarryAsync(server, client, number);

    private static TaskCompletionSource Opened()
    {
        var open = new TaskCompletionSource();
        open.SetResult();
        return open;
    }

    private async Task CarryAsync(NetworkStream from, NetworkStream to, int number)
    {
        var buffer = new byte[1 << 16];
        int read;
        while ((read = await from.ReadAsync(buffer, Stopping)) > 0)
        {
            if (ScriptDelay > TimeSpan.Zero && buffer.AsSpan(0, read).IndexOf("EVALSHA"u8) >= 0)
            {
                var asked = LivedTime.Now;
                await Poll.UntilAsync(() => LivedTime.Since(asked) >= ScriptDelay, "the delay", ScriptDelay * 100);
            }

            if (number > Volatile.Read(ref _silentBefore))
            {
                await to.WriteAsync(WithSteppedClock(buffer.AsMemory(0, read)), Stopping);
            }
        }

        if (number <= Volatile.Read(ref _silentBefore))
        {
            // Nor does the end of a connection get through.
            await new TaskCompletionSource().Task.WaitAsync(Stopping);
        }
    }

    /// <summary>The text keeps its length, which Redis told before: the line after the uptime pays for it.</summary>
    private ReadOnlyMemory<byte> WithSteppedClock(ReadOnlyMemory<byte> bytes)
    {
        var step = Volatile.Read(ref _stepSeconds);
        if (step == 0 || bytes.Span.IndexOf("uptime_in_seconds:"u8) < 0)
        {
            return bytes;
        }

        return Encoding.Latin1.GetBytes(Uptime().Replace(Encoding.Latin1.GetString(bytes.Span), match =>
        {
            var seconds = long.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) + step;
            return $"uptime_in_seconds:{seconds}\r\nuptime_in_days:".PadRight(match.Length, '0')[..match.Length];
        }));
    }

    [GeneratedRegex("uptime_in_seconds:([0-9]+)\r\nuptime_in_days:[0-9]+")]
    private static partial Regex Uptime();
}
