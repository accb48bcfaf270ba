using System.Globalization;
using LockActors.Bench.Harness;
using LockActors.Bench.Processes;
using LockActors.Bench.Sections;

namespace LockActors.Bench;

/// <summary>What the command line asks for.</summary>
internal sealed record RunOptions
{
    public const string Help = """
        bench/run.sh [NAME...] [FLAGS]

        The headline sections. Without a name, all run:
          network              grains that call lock grains, with Redis 2 ms away, beside DistributedLock.Redis
          clients              the same from tasks in an Orleans client
          grains               grains with Redis on loopback, beside a minimal lock grain and DistributedLock.Redis
          silos                the same on three silos
          redlock              the same on three masters, beside DistributedLock.Redis
          holders              read locks, semaphores, and readers with writers, beside DistributedLock.Redis
          work                 what applications do, without a server, beside DistributedLock.Redis and RedLock.net
          server               the server through an Orleans client and over HTTP, beside etcd if that is on PATH
          start                the first 10 seconds of a server that has just started
          cluster              the cost of a pair with more silos, and with a Redis Cluster

        Figures that the manual refers to:
          instructions         the instructions that Redis executes for a pair; needs valgrind
          leases               the cost of holding and renewing many leases      (--keys, default 100,000)
          fences               memory that used keys leave in Redis              (--keys, default 1,000,000)
          listing              lockctl ls --store in a large Redis               (--keys, default 1,000,000)
          hot-key              one key, from grains and from tasks, with and without lease reuse
          history              the time and memory of the contention history     (--keys, default 1,000,000)
          overload             more acquires than two silos can serve            (--keys grains, default 60,000)
          gates                free keys beside a hung shard or silo, and bursts of them with a distant Redis
          bursts               only those bursts, with new processes in each round
          waiters              many grains that wait for one key                 (--keys grains, default 10,000)
          shares               three processes that loop on one lock

        Flags:
          --rounds N           how often each system has its turn                (5)
          --seconds N          the length of a round, at least 0.5               (2)
          --warm-up N          the longest warm-up in seconds, and a quarter     (50)
                                 more for each further silo
          --workloads A,B      network, clients: recurring, new, exclusive,      (all)
                                 readers-64, readers-4, semaphore-8, semaphore-100
          --redis-delay MS     network to holders: the delay of Redis' replies,  (network, clients: 2; others: 0)
                                 from 0 (loopback) to 100
          --release COMMIT     network to holders, overload, gates, bursts: also measure this release, 0.6 or later
          --server PATH        another build of the server: its folder, executable or assembly
          --set NAME=VALUE     a setting of every server, such as Silo:Placement=hash; may be repeated
          --silos A,B          cluster: the numbers of silos, over one Redis     (1,4)
          --shards A,B         cluster: the numbers of shards under one silo     (3; 1 adds no column)
          --write              replace the measured headline sections in docs/benchmarks

        Faults, measured by the chaos program; these take no flags:
          failovers [N]        two holders, lost locks and outages when Redis fails over to a replica that lags
          kills [N [HOME]]     what N kills of silos cost; HOME is Redis, Postgres or RedisGrainStorage
          drain [KEYS]         how long a silo takes to leave while keys are held
          file-kills [N]       N kills of a server and of processes that share a file, with their history checked

        An application's three silos, beside the release FROM (or "today"); bench/README.md lists their settings:
          silo-faults FROM [SECONDS]   failed acquires and lost locks when a silo fails, beside etcd
          held-cost FROM [SECONDS]     the processor time of 20,000 held locks, beside DistributedLock.Redis

        Progress goes to standard error, the tables to standard output.
        """;

    /// <summary>The server caches its metrics for 300 ms, so a shorter round would count no messages.</summary>
    private const double ShortestRound = 0.5;
    private const double LongestTime = 3600;
    private const double LongestDelayMs = 100;

    /// <summary>The command line, as it can be typed again.</summary>
    public required string CommandLine { get; init; }

    /// <summary>What to measure; none for all headline sections.</summary>
    public IReadOnlyList<string> Names { get; private init; } = [];

    public bool IsHelp { get; private init; }

    public bool Writes { get; private init; }

    public int Rounds { get; private init; } = 5;

    public TimeSpan Duration { get; private init; } = TimeSpan.FromSeconds(2);

    /// <summary>The longest warm-up of a system with at most one silo.</summary>
    public TimeSpan WarmUp { get; private init; } = TimeSpan.FromSeconds(50);

    public ServerProgram Server { get; private init; } = ServerProgram.OfThisBuild;

    /// <summary>The earlier release to measure beside the working tree, if any.</summary>
    public Release? Release { get; private init; }

    /// <summary>The delay of Redis' replies; null for the default of each section.</summary>
    public TimeSpan? RedisDelay { get; private init; }

    public IReadOnlyList<Scenario> Scenarios { get; private init; } = Workloads.ByName.Values;

    public IReadOnlyList<int> Silos { get; private init; } = [1, 4];

    public IReadOnlyList<int> Shards { get; private init; } = [3];

    /// <summary>How many keys; null for the default of each measurement.</summary>
    public int? Keys { get; private init; }

    /// <param name="names">The names of all measurements.</param>
    /// <exception cref="FormatException">An argument is wrong; the message names it.</exception>
    public static RunOptions Parse(string[] args, IEnumerable<string> names)
    {
        var quoted = args.Select(static argument => argument.Contains(' ') ? $"\"{argument}\"" : argument);
        var options = new RunOptions { CommandLine = string.Join(' ', quoted.Prepend("bench/run.sh")) };
        var rest = new Queue<string>(args);
        while (rest.TryDequeue(out var word))
        {
            options = names.Contains(word)
                ? options with { Names = [.. options.Names, word] }
                : options.With(word, () => rest.Count > 0 ? rest.Dequeue() : throw Wrong($"{word} needs a value"));
        }

        return options;
    }

    private RunOptions With(string flag, Func<string> value) => flag switch
    {
        "--help" or "-h" => this with { IsHelp = true },
        "--write" => this with { Writes = true },
        "--rounds" => this with { Rounds = Count(flag, value()) },
        "--seconds" => this with { Duration = Seconds(flag, value()) },
        "--warm-up" => this with { WarmUp = Seconds(flag, value()) },
        "--workloads" => this with { Scenarios = [.. value().Split(',').Distinct().Select(Workload)] },
        "--redis-delay" => this with { RedisDelay = Delay(flag, value()) },
        "--release" => this with { Release = Release.Find(value()) ?? throw Wrong($"{flag} needs bench/run.sh") },
        "--keys" => this with { Keys = Count(flag, value()) },
        "--silos" => this with { Silos = Counts(flag, value()) },
        "--shards" => this with { Shards = Counts(flag, value()) },
        "--server" => this with { Server = Server with { Command = ServerCommand(value()) } },
        "--set" => this with { Server = Server with { Settings = [.. Server.Settings, .. Setting(value())] } },
        _ => throw Wrong($"unknown argument '{flag}'"),
    };

    private static Scenario Workload(string name) => Workloads.ByName.GetValueOrDefault(name)
        ?? throw Wrong($"--workloads takes {string.Join(", ", Workloads.ByName.Keys)}, not '{name}'");

    private static TimeSpan Delay(string flag, string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var time) && time is >= 0 and <= LongestDelayMs
            ? TimeSpan.FromMilliseconds(time)
            : throw Wrong($"{flag} needs 0 to {LongestDelayMs} milliseconds, not '{text}'");

    private static string[] ServerCommand(string path) =>
        ServerProgram.FindCommand(path) ?? throw Wrong($"--server found no server at '{path}'");

    private static string[] Setting(string text) => text.Split('=', 2) is [{ Length: > 0 } name, var value]
        ? [$"--{name}", value]
        : throw Wrong($"--set needs NAME=VALUE, not '{text}'");

    private static int[] Counts(string flag, string text) =>
        [.. text.Split(',').Select(part => Count(flag, part)).Distinct()];

    private static int Count(string flag, string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var count) && count > 0
            ? count
            : throw Wrong($"{flag} needs a whole number above 0, not '{text}'");

    private static TimeSpan Seconds(string flag, string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var time) && time is >= ShortestRound and <= LongestTime
            ? TimeSpan.FromSeconds(time)
            : throw Wrong($"{flag} needs {ShortestRound} to {LongestTime} seconds, not '{text}'");

    private static FormatException Wrong(string problem) => new($"{problem}. --help lists the names and flags.");
}
