using System.Globalization;
using LockActors.Chaos.Measurements;
using LockActors.Cluster;
using LockActors.TestKit;

namespace LockActors.Chaos;

/// <summary>Reads what is to be run.</summary>
internal static class CommandLine
{
    public const string Usage = """
        Usage: [--minutes N] [--seed N] [--delay-ms N]
                 [--setups redis,replicas,awaited,sentinel,cluster,quorum,catchup,postgres,healthy,
                           defaults,defaultsquorum,defaultsstorage]
               failovers [N] | kills [N [HOME]] | file-kills [N] | drain [KEYS]
        The setups share the minutes; healthy, which has no faults, gets a fifth of a share.
        --delay-ms delays each reply of the store, as a network does; 0 turns that off.
        Default: 5 minutes, all setups, a random seed, a delay of 2 ms.
        Exit codes: 0 every rule was kept, 1 not, 64 wrong arguments, 69 a program is missing.
        """;

    public static Func<Task<int>> Parse(string[] args)
    {
        switch (args)
        {
            case ["--help" or "-h"]:
                Console.WriteLine(Usage);
                return static () => Task.FromResult(0);
            case ["failovers"] or ["failovers", _] or ["failovers", "--count", _]:
                return Measure(FailoversBench.RunAsync, args.Skip(1).LastOrDefault("100"));
            case ["file-kills"] or ["file-kills", _]:
                var kills = Number("The count", args.Skip(1).FirstOrDefault("100"), 1);
                return () => FileKills.RunAsync(kills);
            case ["drain"] or ["drain", _]:
                return Measure(Drains.RunAsync, args.Skip(1).FirstOrDefault("10000"));
            case ["kills", ..] when args.Length <= 3:
                var home = Named<LeaseHome>("HOME", args.Skip(2).FirstOrDefault(nameof(LeaseHome.Redis)));
                return Measure(count => Kills.RunAsync(count, home), args.Skip(1).FirstOrDefault("20"));
        }

        var (minutes, seed, setups) = (5, Random.Shared.Next(1_000_000), Enum.GetValues<Setup>());
        var latency = TimeSpan.FromMilliseconds(2);
        foreach (var flag in args.Chunk(2))
        {
            switch (flag)
            {
                case ["--minutes", var text]:
                    minutes = Number(flag[0], text, 1);
                    break;
                case ["--seed", var text]:
                    seed = Number(flag[0], text, 0);
                    break;
                case ["--setups", var text]:
                    setups = Array.ConvertAll(text.Split(','), name => Named<Setup>(flag[0], name));
                    break;
                case ["--delay-ms", var text]:
                    latency = TimeSpan.FromMilliseconds(Number(flag[0], text, 0));
                    break;
                default:
                    throw new FormatException($"'{flag[0]}' is unknown, or lacks its value.");
            }
        }

        return () => RunAsync(setups, TimeSpan.FromMinutes(minutes) / setups.Sum(ShareOf), seed, latency);
    }

    public static int Number(string name, string text, int least) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= least
            ? number
            : throw new FormatException($"{name} is '{text}'; it must be {least} to {int.MaxValue}.");

    private static double ShareOf(Setup setup) => setup == Setup.Healthy ? 0.2 : 1;

    private static T Named<T>(string name, string text)
        where T : struct, Enum => Enum.GetNames<T>().Contains(text, StringComparer.OrdinalIgnoreCase)
        ? Enum.Parse<T>(text, ignoreCase: true)
        : throw new FormatException($"{name} has '{text}'; it takes {string.Join(", ", Enum.GetNames<T>())}.");

    private static Func<Task<int>> Measure(Func<int, Task> measure, string text)
    {
        var count = Number("The count", text, 1);
        return async () =>
        {
            await measure(count);
            return 0;
        };
    }

    private static async Task<int> RunAsync(Setup[] setups, TimeSpan share, int seed, TimeSpan latency)
    {
        var missing = RedisServer.WhyMissing ?? RedisServer.WhyNoOwnClock
            ?? (setups.Contains(Setup.Postgres) ? PostgresServer.WhyMissing : null);
        if (missing is not null)
        {
            Console.Error.WriteLine($"chaos: {missing}");
            return 69;
        }

        var isKept = true;
        foreach (var setup in setups)
        {
            isKept &= await new Storm(setup, seed, latency).RunAsync(share * ShareOf(setup));
        }

        return isKept ? 0 : 1;
    }
}
