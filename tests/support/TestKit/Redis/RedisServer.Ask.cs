using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace LockActors.TestKit;

public sealed partial class RedisServer
{
    /// <summary>Reads a string key; null if it does not exist.</summary>
    public Task<string?> GetAsync(string key) => AskOrNullAsync($"GET {key}");

    /// <summary>Sends one command by a connection of its own.</summary>
    /// <param name="command">The command, with a space between its words.</param>
    /// <returns>Its reply, which must be no list.</returns>
    /// <exception cref="InvalidOperationException">Redis refused; the message says why.</exception>
    public async Task<string> AskAsync(string command) =>
        await AskOrNullAsync(command) ?? throw new FormatException($"{command}: the reply is null");

    private async Task<string?> AskOrNullAsync(string command)
    {
        if (IsGarnet && command.StartsWith("KEYS ", StringComparison.OrdinalIgnoreCase))
        {
            throw new NotSupportedException(
                "Garnet 2.2.13 can close the connection if KEYS runs during a write. Use EXISTS.");
        }

        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, Port);
        await using var writer = new StreamWriter(socket.GetStream()) { AutoFlush = true };
        await writer.WriteAsync(Encode(command));
        using var reader = new StreamReader(socket.GetStream());
        var first = await reader.ReadLineAsync() ?? "-the connection ended";
        if (first[0] == '-')
        {
            throw new InvalidOperationException($"{command}: {first[1..]}");
        }

        if (first[0] != '$')
        {
            return first[1..];
        }

        if (first == "$-1")
        {
            return null;
        }

        var text = new char[int.Parse(first.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture)];
        await reader.ReadBlockAsync(text);
        return new string(text);
    }
}
