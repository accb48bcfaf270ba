using System.Net.Sockets;
using System.Text;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Imitates a server whose scripts can neither run <c>INFO</c> nor test permissions.</summary>
internal sealed class ScriptLimitingRelay(RedisServer server) : TcpRelay(server)
{
    protected override async Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number)
    {
        var buffer = new byte[1 << 16];
        int read;
        while ((read = await client.ReadAsync(buffer, Stopping)) > 0)
        {
            var request = Encoding.Latin1.GetString(buffer, 0, read)
                .Replace("call('INFO'", "call('NONE'", StringComparison.Ordinal)
                .Replace("acl_check_cmd", "does_not_know", StringComparison.Ordinal);
            await server.WriteAsync(Encoding.Latin1.GetBytes(request), Stopping);
        }
    }

    protected override Task CarryRepliesAsync(NetworkStream server, NetworkStream client, int number) =>
        server.CopyToAsync(client, Stopping);
}
