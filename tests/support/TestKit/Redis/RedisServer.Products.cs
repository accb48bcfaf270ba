using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace LockActors.TestKit;

public sealed partial class RedisServer
{
    private bool IsGarnet => _options.Product == RedisProduct.Garnet;

    /// <summary>Why the tests of a product are skipped; null when they run.</summary>
    public static string? WhyNo(RedisProduct product) => ExecutableOf(product) is not null ? null
        : product == RedisProduct.Redis ? WhyMissing
        : $"{product} is neither on PATH nor in artifacts/tools, where ./test.sh --long installs it";

    private static string? ExecutableOf(RedisProduct product) => product switch
    {
        RedisProduct.Valkey => FindTool("valkey/bin", "valkey-server"),
        RedisProduct.Garnet => FindTool("garnet", "garnet-server"),
        _ => Executable,
    };

    private static string? FindTool(string folder, string name)
    {
        // Tests run in artifacts/bin/PROJECT/CONFIGURATION.
        var installed = Path.GetFullPath($"../../../tools/{folder}/{name}", AppContext.BaseDirectory);
        return Executables.Find(name) ?? (File.Exists(installed) ? installed : null);
    }

    private static string[] GarnetArguments(int port) =>
    [
        "--bind", IPAddress.Loopback.ToString(), "--port", $"{port}", "--lua", "--lua-transaction-mode",
        "--memory", "64m", "--index", "16m", "-q", "--disable-console-logger",
    ];

    /// <summary>Garnet takes no inline commands, so it gets an array of the words.</summary>
    private string Encode(string command)
    {
        if (!IsGarnet)
        {
            return $"{command}\r\n";
        }

        var words = Word().Matches(command).Select(static word => word.Value.Trim('"')).ToList();
        return $"*{words.Count}\r\n"
            + string.Concat(words.Select(static word => $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n"));
    }

    [GeneratedRegex("\"[^\"]*\"|[^ ]+")]
    private static partial Regex Word();
}
