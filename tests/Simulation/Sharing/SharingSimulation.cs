using LockActors.Engine;

namespace LockActors.Simulation.Sharing;

/// <summary>Three processes, each with its own lock service, share one lock through one store. An operator revokes it
/// through a fourth service. Faults come often enough that several fall within one TTL.</summary>
internal sealed class SharingSimulation
{
    /// <summary>From this seed on, several processes share one store, each with its own lock service.</summary>
    public const int FirstSeed = 30_000_001;

    /// <summary>From this seed on, processes have more workers, which ask at the same moments.</summary>
    public const int FirstSeedWithBursts = 40_000_001;

    /// <summary>From this seed on, the lock is a semaphore whose callers have different limits.</summary>
    public const int FirstSeedWithMixedLimits = 50_000_001;

    private static readonly int[] Limits = [2, SharingProcess.Limit, 5];
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(90);
    private static readonly LockMode[] Modes = [LockMode.Exclusive, LockMode.Shared, LockMode.Semaphore];
    private static readonly StoreVerb[] Changes = [StoreVerb.Place, StoreVerb.Extend, StoreVerb.Remove];

    private readonly SharingProcess[] _processes;
    private readonly SharingProcess _operator;
    private readonly LockMode _mode;
    private readonly bool _mixesLimits;
    private readonly Random _pauses;
    private int _lastProcess;

    public SharingSimulation(int seed, bool hasTrail)
    {
        Simulator = new(seed);
        _pauses = new(seed);
        _mixesLimits = seed >= FirstSeedWithMixedLimits;
        HasBursts = _mixesLimits ? seed % 2 == 0 : seed >= FirstSeedWithBursts;
        _mode = _mixesLimits ? LockMode.Semaphore : Modes[seed % Modes.Length];
        LongestPause = Simulator.Between(3, 25).TotalSeconds;
        Trail = hasTrail ? new(Simulator) : null;
        Store = new(Simulator, History, Trail);
        _operator = new(this, "operator", workers: 0);
        _processes = [NewProcess(), NewProcess(), NewProcess()];

        // A run has only some kinds of fault, so that one kind does not always excuse the effects of another.
        Action[] faults = [Revoke, Kill, CutOff, () => Store.Restart(new()), RestartFromSnapshot, BreakConnection];
        foreach (var fault in faults.Where(_ => Simulator.Chance(0.5)))
        {
            for (var left = Simulator.Random.Next(2, 7); left > 0; left--)
            {
                Simulator.After(Simulator.Between(3, 80), fault);
            }
        }
    }

    public Simulator Simulator { get; }

    public Trail? Trail { get; }

    public SharingStore Store { get; }

    public SharingHistory History { get; } = new();

    /// <summary>The attempts whose handles are open.</summary>
    public List<Attempt> Holding { get; } = [];

    public List<Task> Tasks { get; } = [];

    public double LongestPause { get; }

    public bool HasBursts { get; }

    public LockMode DrawMode() => _mode == LockMode.Shared && Simulator.Chance(0.3) ? LockMode.Exclusive : _mode;

    public int DrawLimit() => _mixesLimits ? Limits[Simulator.Random.Next(Limits.Length)]
        : _mode == LockMode.Semaphore ? SharingProcess.Limit
        : 0;

    /// <summary>Returns the first broken rule, or null.</summary>
    public async Task<string?> RunAsync()
    {
        await QuietPool.RunAsync(() =>
        {
            SharedRandom.Seed(_pauses);
            Holding.RemoveAll(static each => each.Process.IsGone || !each.Handle!.IsHeld);
            Holding.ForEach(each => each.HeldUntil = Simulator.Now);
            return Simulator.RunNext(Length);
        });
        if (Tasks.Find(static task => task.IsFaulted) is { } failed)
        {
            return $"{failed.Exception}";
        }

        var (rule, at, text) = new SharingChecker(History).Findings().OrderBy(static each => each.At).FirstOrDefault();
        Trail?.End = at;
        return rule is null ? null : $"{rule}, at {at.TotalSeconds:0.000}: {text}";
    }

    private SharingProcess NewProcess() =>
        new(this, $"p{++_lastProcess}", Simulator.Random.Next(1, 4) * (HasBursts ? 4 : 1));

    private void Revoke() => Tasks.Add(_operator.RevokeAsync());

    private void RestartFromSnapshot()
    {
        var snapshot = Store.Snapshot();
        Simulator.After(Simulator.Between(0, 5), () => Store.Restart(snapshot));
    }

    private void CutOff()
    {
        var process = _processes[Simulator.Random.Next(_processes.Length)];
        var until = TimeMath.Later(process.Connection.DownUntil, Simulator.Now + Simulator.Between(0.1, 4));
        Trail?.Add($"{process.Node} is cut off until {until.TotalSeconds:0.000}");
        process.Connection.DownUntil = until;
        History.Outages.Add((Simulator.Now, until, process.Node));
    }

    private void BreakConnection() => _processes[Simulator.Random.Next(_processes.Length)].Connection.BreaksAt =
        Changes[Simulator.Random.Next(Changes.Length)];

    private void Kill()
    {
        var index = Simulator.Random.Next(_processes.Length);
        var node = _processes[index].Node;
        Trail?.Add($"{node} is killed");
        node.Kill();
        History.Kills[node] = Simulator.Now;
        History.Attempts.FindAll(each => each.Process == node && each.Ended > Simulator.Now)
            .ForEach(each => each.Ended = Simulator.Now);
        _processes[index] = NewProcess();
    }
}
