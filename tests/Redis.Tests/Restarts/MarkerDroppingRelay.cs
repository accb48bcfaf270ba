using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Closes a connection instead of delivering the first reply that contains a restart marker.</summary>
internal sealed partial class MarkerDroppingRelay(RedisServer server) : TcpRelay(server)
{
    private bool _hasDropped;

    public bool HasDropped => Volatile.Read(ref _hasDropped);

    protected override async Task CarryRepliesAsync(NetworkStream server, NetworkStream client, int number)
    {
        var buffer = new byte[1 << 16];
        int read;
        while ((read = await server.ReadAsync(buffer, Stopping)) > 0)
        {
            var hasMarker = Marker().IsMatch(Encoding.Latin1.GetString(buffer, 0, read));
            if (hasMarker && !Interlocked.Exchange(ref _hasDropped, true))
            {
                return;
            }

            await client.WriteAsync(buffer.AsMemory(0, read), Stopping);
        }
    }

    [GeneratedRegex("\r\n[0-9a-f]{32,40} [0-9]+\r\n")]
    private static partial Regex Marker();
}
