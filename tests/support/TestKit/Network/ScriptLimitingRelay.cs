using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace LockActors.TestKit;

/// <summary>Imitates a managed Redis, by rewriting each script on its way to a real server.</summary>
public sealed class ScriptLimitingRelay(RedisServer server, ScriptLimits limits) : TcpRelay(server)
{
    /// <summary>The hash of each rewritten script, by that of the original.</summary>
    private readonly ConcurrentDictionary<string, string> _hashes = new();

    /// <inheritdoc/>
    protected override async Task CarryRequestsAsync(NetworkStream client, NetworkStream server, int number)
    {
        var buffer = new byte[1 << 16];
        List<byte> pending = [];
        while (await client.ReadAsync(buffer, Stopping) is > 0 and var read)
        {
            pending.AddRange(buffer.AsSpan(0, read));
            while (RespFrames.LengthOfFirst(CollectionsMarshal.AsSpan(pending)) is > 0 and var length)
            {
                var words = WordsOf(CollectionsMarshal.AsSpan(pending)[..length]);
                pending.RemoveRange(0, length);
                await server.WriteAsync(Rewrite(words), Stopping);
            }
        }
    }

    private static List<string> WordsOf(ReadOnlySpan<byte> request)
    {
        List<string> words = [];
        var rest = AfterHeader(request);
        while (RespFrames.LengthOfFirst(rest) is > 0 and var length)
        {
            words.Add(Encoding.Latin1.GetString(AfterHeader(rest[..length])[..^2]));
            rest = rest[length..];
        }

        return words;
    }

    private static ReadOnlySpan<byte> AfterHeader(ReadOnlySpan<byte> frame) => frame[(frame.IndexOf("\r\n"u8) + 2)..];

    private static string HashOf(string script) =>
        Convert.ToHexStringLower(SHA1.HashData(Encoding.Latin1.GetBytes(script)));

    private byte[] Rewrite(List<string> words)
    {
        if (words is ["EVAL", var script, ..])
        {
            words[1] = limits.ApplyTo(script);
            _hashes[HashOf(script)] = HashOf(words[1]);
        }
        else if (words is ["EVALSHA", var hash, ..])
        {
            words[1] = _hashes.GetValueOrDefault(hash, hash);
        }

        return Encoding.Latin1.GetBytes(
            $"*{words.Count}\r\n{string.Concat(words.Select(static word => $"${word.Length}\r\n{word}\r\n"))}");
    }
}
