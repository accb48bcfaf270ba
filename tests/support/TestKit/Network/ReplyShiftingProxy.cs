using System.Net.Sockets;

namespace LockActors.TestKit;

/// <summary>Stands between a client and a redis-server, and on request shifts the replies of every open connection by
/// one command. That is what a client library does that matches a buffered reply to the wrong command
/// (StackExchange.Redis before 3.4.31).</summary>
public sealed class ReplyShiftingProxy : TcpRelay
{
    private int _shiftedBefore;
    private int _shifted;
    private bool _swallows;

    private ReplyShiftingProxy(RedisServer server)
        : base(server)
    {
    }

    /// <summary>How many connections were shifted so far.</summary>
    public int Shifted => Volatile.Read(ref _shifted);

    /// <summary>Starts a proxy.</summary>
    /// <param name="server">The server behind it.</param>
    public static ReplyShiftingProxy Before(RedisServer server) => new(server);

    /// <summary>Shifts the replies on all connections that are open now, once each; later connections are left
    /// alone.</summary>
    /// <param name="swallow">Whether to leave out one reply, so that later ones come a command too early, or to deliver
    /// one twice, so that they come a command too late.</param>
    public void Shift(bool swallow)
    {
        _swallows = swallow;
        Volatile.Write(ref _shiftedBefore, Connections);
    }

    /// <inheritdoc/>
    protected override Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number)
    {
        ArgumentNullException.ThrowIfNull(client);
        return client.CopyToAsync(server, Stopping);
    }

    /// <inheritdoc/>
    protected override async Task CarryRepliesAsync(NetworkStream server, NetworkStream client, int number)
    {
        var buffer = new byte[1 << 20];
        var (filled, isShifted) = (0, false);
        int read;
        while ((read = await server.ReadAsync(buffer.AsMemory(filled), Stopping)) > 0)
        {
            filled += read;
            int length;
            while ((length = RespFrames.LengthOfFirst(buffer.AsSpan(0, filled))) > 0)
            {
                var copies = 1;
                if (!isShifted && number <= Volatile.Read(ref _shiftedBefore) && !RespFrames.IsPush(buffer))
                {
                    isShifted = true;
                    Interlocked.Increment(ref _shifted);
                    copies = _swallows ? 0 : 2;
                }

                for (; copies > 0; copies--)
                {
                    await client.WriteAsync(buffer.AsMemory(0, length), Stopping);
                }

                buffer.AsSpan(length, filled - length).CopyTo(buffer);
                filled -= length;
            }
        }
    }
}
