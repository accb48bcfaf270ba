using System.Globalization;
using LockActors.TestKit;
using StackExchange.Redis;

namespace LockActors.Redis.Tests;

/// <summary>How often a Redis has run each command since <c>CONFIG RESETSTAT</c>, within scripts too.</summary>
internal sealed class CommandCounts(Dictionary<string, int> calls)
{
    private const string Prefix = "cmdstat_";

    public int Total => calls.Values.Sum();

    public int Scripts => Of("eval") + Of("evalsha");

    public static async Task<CommandCounts> ReadAsync(IDatabase plain) =>
        Parse((string)(await plain.ExecuteAsync("INFO", "commandstats"))!);

    public static async Task<CommandCounts> ReadAsync(RedisServer server) =>
        Parse(await server.AskAsync("INFO commandstats"));

    public int Of(string command) => calls.GetValueOrDefault(command);

    private static CommandCounts Parse(string statistics) => new(statistics.Split('\n')
        .Where(static line => line.StartsWith(Prefix, StringComparison.Ordinal))
        .Select(static line => line[Prefix.Length..].Split(':', '=', ','))
        .ToDictionary(static words => words[0], static words => int.Parse(words[2], CultureInfo.InvariantCulture)));
}
