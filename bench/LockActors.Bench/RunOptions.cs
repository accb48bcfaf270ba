using System.Globalization;
using LockActors.Bench.Harness;
using LockActors.Bench.Systems;

namespace LockActors.Bench;

/// <summary>What the command line asks for.</summary>
internal sealed class RunOptions
{
    public const string Help = """
        bench/run.sh [FLAGS]

          --quick              the rows of the table of aims, in under 3 minutes
          --parts A,B          of systems, clusters and leases             (all; quick: systems)
                                 systems: pairs/s of every system, beside other libraries
                                 clusters: one to three silos, and the places where they keep leases
                                 leases: the cost of holding and renewing many, and memory of keys out of use
          --systems A,B        only systems whose names have the words of A or of B, as in "tcp 1,redlock"
          --scenarios A,B      only scenarios whose names have them, as in "own 64,hot"
          --seconds N          how long each run lasts                     (2; quick: 0.5)
          --rounds N           how often each system has its turn          (3; quick: 2)
          --warm-up N          seconds of each scenario before each run,   (0.5; quick: 0.2)
                                 repeated while the runtime compiles code
          --keys N             how many leases are held in the part leases (100,000)
          --write              write docs/benchmarks too
          --list               the names of systems and scenarios
          --help

        Progress goes to standard error, the tables to standard output.

        Apart from the comparison:
          work [FLAGS]         what applications do, on one Redis without a server; takes --seconds and --rounds
          machine              what a decision of the engine costs
          handoff [SERVER]     one hot key, with and without local hand-off
          processes            one hot key, two client processes of 16 workers and a server process
          readers              32 workers that read and write under one lock
          recalls              the wait for a lock whose lease another client keeps
          first [N [SILOS]]    the first 10 seconds of N new silos, of these assemblies in turns, and of N new clients
          shares [SECONDS]     three processes that loop on one lock, each with a client of its own
          file                 leases in a file below TMPDIR, beside Redis, memory and DistributedLock.FileSystem
          waiting [KEYS...]    the latency of a free lock while so many other keys are waited for
          file-kills [N]       N kills of a server and of processes that share a file, with their history checked
          kills [N [HOME]]     what N kills of silos cost; HOME is Redis, Postgres or RedisGrainStorage
          failovers [N]        two holders, lost locks and outages when Redis fails over to a replica that lags
          drain [KEYS]         how long a silo takes to leave while keys are held
          fences [KEYS]        memory that keys leave in Redis, with and without ShortFences
          listing [KEYS]       lockctl ls --store in a large Redis, and acquires meanwhile
          rows [KEYS]          rows that keys leave in PostgreSQL
          placement [SECONDS]  the ways to place grains on three silos
          asking [SILO.dll]    what is left in a silo of keys that are out of use, and how long lists take
        """;

    private const string SystemsPart = "systems";
    private const string ClustersPart = "clusters";
    private const string LeasesPart = "leases";

    private static readonly string[] All = [""];

    private double? _seconds;
    private double? _warmUp;
    private int? _rounds;
    private string[]? _parts;
    private string[] _systems = All;
    private string[] _scenarios = All;

    public bool IsQuick { get; private set; }

    public bool IsList { get; private set; }

    public bool IsHelp { get; private set; }

    public bool Writes { get; private set; }

    /// <summary>How many leases are held at once.</summary>
    public int Keys { get; private set; } = 100_000;

    public TimeSpan Duration => TimeSpan.FromSeconds(_seconds ?? (IsQuick ? 0.5 : 2));

    public TimeSpan WarmUp => TimeSpan.FromSeconds(_warmUp ?? (IsQuick ? 0.2 : 0.5));

    /// <summary>How long warm-ups follow each other while code is being compiled.</summary>
    public TimeSpan LongestWarmUp => TimeSpan.FromSeconds(IsQuick ? 0.6 : 30);

    public int Rounds => _rounds ?? (IsQuick ? 2 : 3);

    public IReadOnlyList<Contender> Systems => Has(SystemsPart)
        ? [.. Contender.Systems.Where(one => (one.IsAim || !IsQuick || _systems != All) && Matches(_systems, one.Name))]
        : [];

    public IReadOnlyList<Contender> Clusters =>
        Has(ClustersPart) ? [.. Contender.Clusters.Where(one => Matches(_systems, one.Name))] : [];

    public IReadOnlyList<Contender> Holders => Has(LeasesPart)
        ? [.. Contender.Systems.Where(one => one.IsHeld && Matches(_systems, one.Name))]
        : [];

    public IReadOnlyList<Scenario> Scenarios =>
        [.. Scenario.All.Where(one => (one.IsAim || !IsQuick || _scenarios != All) && Matches(_scenarios, one.Name))];

    /// <summary>Reads the flags.</summary>
    /// <exception cref="FormatException">There is one that cannot be read; the message names it.</exception>
    public static RunOptions Parse(string[] args)
    {
        var options = new RunOptions();
        for (var i = 0; i < args.Length; i++)
        {
            var flag = args[i];
            if (!options.TrySet(flag, () => ++i < args.Length ? args[i] : throw Unreadable($"{flag} needs a value")))
            {
                throw Unreadable($"unknown flag '{flag}'");
            }
        }

        return options;
    }

    /// <summary>The names that the filters leave.</summary>
    public string List() => string.Join(
        '\n',
        [
            "Systems:", .. Systems.Select(Indented), "Clusters:", .. Clusters.Select(Indented), "Scenarios:",
            .. Scenarios.Select(static one => $"  {one.Name}: {one.Describe()}"),
        ]);

    private static string Indented(Contender contender) => $"  {contender.Name}";

    private bool TrySet(string flag, Func<string> value)
    {
        switch (flag)
        {
            case "--quick":
                return IsQuick = true;
            case "--list":
                return IsList = true;
            case "--help" or "-h":
                return IsHelp = true;
            case "--write":
                return Writes = true;
            case "--parts":
                _parts = Split(value());
                return _parts.All(static part => part is SystemsPart or ClustersPart or LeasesPart)
                    ? true
                    : throw Unreadable($"{flag} takes {SystemsPart}, {ClustersPart} and {LeasesPart}");
            case "--systems":
                _systems = Split(value());
                return true;
            case "--scenarios":
                _scenarios = Split(value());
                return true;
            case "--seconds":
                _seconds = Number(flag, value());
                return true;
            case "--warm-up":
                _warmUp = Number(flag, value());
                return true;
            case "--rounds":
                _rounds = (int)Math.Ceiling(Number(flag, value()));
                return true;
            case "--keys":
                Keys = (int)Math.Ceiling(Number(flag, value()));
                return true;
            default:
                return false;
        }
    }

    private bool Has(string part) => _parts?.Contains(part) ?? (!IsQuick || part == SystemsPart);

    private static string[] Split(string text) => text.Split(',', StringSplitOptions.TrimEntries);

    /// <summary>Whether each word of one of the parts begins a word of the name, as "tcp 1" does for "over TCP, 1
    /// master".</summary>
    private static bool Matches(string[] parts, string name)
    {
        var words = name.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
        return parts.Any(part => part.Split(' ').All(
            begin => words.Any(word => word.StartsWith(begin, StringComparison.OrdinalIgnoreCase))));
    }

    private static double Number(string flag, string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : throw Unreadable($"{flag} needs a number above 0, not '{text}'");

    private static FormatException Unreadable(string problem) => new($"{problem}. --help lists the flags.");
}
