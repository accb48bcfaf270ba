using System.Globalization;
using System.Text.RegularExpressions;
using LockActors.TestKit;

namespace LockActors.Bench.Harness;

/// <summary>What the Redis servers of a system have done so far, all together.</summary>
/// <param name="Cpu">Seconds of processor time.</param>
/// <param name="Commands">How many commands they ran, those of scripts included.</param>
/// <param name="Scripts">How many scripts they ran.</param>
/// <param name="Memory">Bytes in use.</param>
internal sealed record RedisTotals(double Cpu, double Commands, double Scripts, double Memory)
{
    public static async Task<RedisTotals> ReadAsync(IEnumerable<RedisServer> servers)
    {
        var info = string.Join('\n', await Task.WhenAll(servers.Select(static server => server.AskAsync("INFO all"))));
        return new RedisTotals(
            Sum("used_cpu_(?:sys|user):"),
            Sum("total_commands_processed:"),
            Sum("cmdstat_eval(?:sha)?(?:_ro)?:calls="),
            Sum("used_memory:"));

        double Sum(string field) => Regex.Matches(info, $"^{field}([0-9.]+)", RegexOptions.Multiline)
            .Sum(static match => double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture));
    }

    public RedisTotals Since(RedisTotals earlier) => new(
        Cpu - earlier.Cpu, Commands - earlier.Commands, Scripts - earlier.Scripts, Memory - earlier.Memory);
}
