namespace LockActors.Simulation.CatchingUp;

/// <summary>The masters of a Redlock quorum restart and catch up while clients use it. Odd seeds have three masters,
/// and even ones five. The copier and the vote counting are the product's, and the masters and clients are
/// models.</summary>
internal sealed class CatchUpSimulation
{
    /// <summary>From this seed on, the masters restart one after another, and a copier may be killed.</summary>
    public const int FirstSeed = 60_000_001;

    /// <summary>From this seed on, masters also restart at any time, calls are late or lost, and processes pause.
    /// </summary>
    public const int FirstSeedWithFaults = 61_000_001;

    public static readonly TimeSpan MaxTtl = TimeSpan.FromSeconds(30);
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(50);

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    private readonly CopyingProcess[] _copiers;
    private readonly string? _tracedKey;
    private int _lastLease;

    /// <param name="explained">The finding of an earlier run of this seed, whose lock then leaves a trail.</param>
    public CatchUpSimulation(int seed, CatchUpTally tally, Finding? explained = null)
    {
        Simulator = new(seed);
        Tally = tally;
        (Trail, _tracedKey) = (explained is null ? null : new(Simulator), explained?.Key);
        HasFaults = seed >= FirstSeedWithFaults;
        IgnoresClaims = HasFaults && Simulator.Chance(0.5);
        VoteTimeout = TimeSpan.FromSeconds(!HasFaults ? 0.05 : Simulator.Chance(0.5) ? 0.3 : 8);
        Network = new(Simulator, HasFaults);
        Checker = new(this);
        Masters = [.. Enumerable.Range(0, seed % 2 == 1 ? 3 : 5).Select(number => new Master(this, number))];
        ForeignKeys.Write(this);
        _copiers = [new(this), new(this)];
        foreach (var work in Workload.All.Concat(Workload.All))
        {
            _ = new LockClient(this, work);
        }

        _ = new Operator(this);
        Simulator.After(CheckInterval, CheckRegularly);
    }

    public static string[] Keys { get; } = [.. Workload.All.Select(static work => work.Key)];

    public Simulator Simulator { get; }

    public CatchUpTally Tally { get; }

    public QuorumNetwork Network { get; }

    public CatchUpChecker Checker { get; }

    public Trail? Trail { get; }

    public Master[] Masters { get; }

    public List<Node> Nodes { get; } = [];

    /// <summary>The background work, none of which may fail.</summary>
    public List<Task> Tasks { get; } = [];

    public bool HasFaults { get; }

    /// <summary>Whether several processes may copy at once. Safety must not depend on the claim.</summary>
    public bool IgnoresClaims { get; }

    /// <summary>How long a client waits for a master's vote.</summary>
    public TimeSpan VoteTimeout { get; }

    /// <summary>Returns the first broken promise, or null.</summary>
    public async Task<Finding?> RunAsync()
    {
        await QuietPool.RunAsync(() => Checker.Finding is null && Simulator.RunNext(Length));
        return Tasks.Find(static task => task.IsFaulted) is { } failed
            ? new("NoException", Key: null, Simulator.Now, $"{failed.Exception}")
            : Checker.Finding;
    }

    public Trail? TrailOf(string key) => key == _tracedKey ? Trail : null;

    public string NewLease(bool isShared) => LeaseNames.Of(++_lastLease, isShared);

    public Node NewNode(string name)
    {
        Nodes.Add(new(Simulator, Simulator.NewClock(drift: 0.005, wallError: TimeSpan.Zero), $"{name} {Nodes.Count}"));
        return Nodes[^1];
    }

    public MasterLink[] Connect(Node process) => [.. Masters.Select(master => new MasterLink(this, process, master))];

    /// <summary>Kills a copying process, and starts another.</summary>
    public void ReplaceCopier()
    {
        var at = Simulator.Random.Next(_copiers.Length);
        Trail?.Add($"{_copiers[at].Node} is killed");
        _copiers[at].Node.Kill();
        _copiers[at] = new(this);
    }

    private void CheckRegularly()
    {
        Checker.CheckMasters();
        Simulator.After(CheckInterval, CheckRegularly);
    }
}
