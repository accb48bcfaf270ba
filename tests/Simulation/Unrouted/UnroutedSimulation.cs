namespace LockActors.Simulation.Unrouted;

/// <summary>A grain and a standby serve one key all the time, and no router decides which of them gets a call. A run
/// is a series of <see cref="Episode"/>s.</summary>
internal sealed class UnroutedSimulation
{
    private const int Episodes = 4;
    private const double ClockDrift = 0.0049;

    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(30);

    private readonly Random _productRandom;
    private readonly Node _trueTime;

    public UnroutedSimulation(int seed, bool hasTrail)
    {
        _productRandom = new(seed);
        SharedRandom.Seed(_productRandom);
        Simulator = new(seed);
        _trueTime = new(Simulator, Simulator.NewClock(0, TimeSpan.Zero), "true time");
        Settings = UnroutedSettings.Draw(seed, Simulator);
        Trail = hasTrail ? new(Simulator, mostLines: int.MaxValue) : null;
        Findings = new(Simulator, Trail);
        Log = new(Simulator, trail: null);
        Revokes = new(this);
        Holds = new(this);
        Pauses = new(this);
        Network = new(this);
        Calls = new(this);
        Store = new(this);
        Grain = new(this, "grain", number: 1);
        Standby = new(this, "standby", number: 2);
        Guard = new(Simulator, Standby.Node, Grain.Node);
        Standby.StoreConnection.MayHaveForgotten += Guard.OnDataLoss;
        Workload = new(this);
    }

    public Simulator Simulator { get; }

    public UnroutedSettings Settings { get; }

    public LockLimits Limits { get; } = LockLimits.Default;

    public Trail? Trail { get; }

    public TrailFormatter Formatter { get; } = new();

    public Findings Findings { get; }

    public RunLog Log { get; }

    public RevokeTracker Revokes { get; }

    public HoldChecker Holds { get; }

    public SiloPauses Pauses { get; }

    public UnroutedNetwork Network { get; }

    public CallDispatcher Calls { get; }

    public UnroutedStore Store { get; }

    /// <summary>The silo of the lock's grain.</summary>
    public UnroutedSilo Grain { get; }

    /// <summary>The silo of the standby.</summary>
    public UnroutedSilo Standby { get; }

    public DataLossGuardModel Guard { get; }

    public Workload Workload { get; }

    /// <summary>Runs to the end. For a process after <see cref="QuietPool.Narrow"/>.</summary>
    public async Task RunAsync()
    {
        // Warnings are expected from the start, so the log fails the run only for errors.
        Log.NoteFault();
        var episodes = RunEpisodesAsync();
        try
        {
            await QuietPool.RunAsync(() =>
            {
                SharedRandom.Seed(_productRandom);
                return !episodes.IsCompleted && Simulator.RunNext(Longest);
            });
            Assert.True(episodes.IsCompleted, "the run does not end");
            await episodes;
            Log.Check([]);
        }
        catch (Exception error)
        {
            Findings.Add(FindingKind.Error, $"{error}");
        }
    }

    public Node NewNode(string name) => new(Simulator, Simulator.NewClock(ClockDrift, Settings.ClockError), name);

    public Task DelayAsync(TimeSpan span) => Task.Delay(span, _trueTime);

    /// <summary>Waits for a random time.</summary>
    public Task DelayUpToAsync(double seconds) => DelayAsync(Simulator.Between(0, seconds));

    /// <summary>Polls a condition.</summary>
    /// <returns>False if it timed out.</returns>
    public async Task<bool> UntilAsync(Func<bool> condition, TimeSpan timeout)
    {
        var until = Simulator.Now + timeout;
        while (!condition() && Simulator.Now < until)
        {
            await DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        return condition();
    }

    /// <summary>Adds a finding if some work fails.</summary>
    public void Watch(Task work) => _ = work.ContinueWith(
        failed => Findings.Add(FindingKind.Error, $"{failed.Exception}"),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    private async Task RunEpisodesAsync()
    {
        for (var number = 1; number <= Episodes; number++)
        {
            Trail?.Add($"===== episode {number}");
            await new Episode(this).RunAsync();
        }
    }
}
