using LockActors.Client;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation.Swarm;

/// <summary>One run, in which callers use one lock through a series of episodes. Each episode has its faults, and must
/// leave the lock free.</summary>
internal sealed class World
{
    private const int Episodes = 2;

    /// <summary>How much faster or slower than true time a clock may run.</summary>
    private const double ClockDrift = 0.0049;

    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(30);

    private readonly Random _productRandom;
    private readonly TimeSpan _clockError;

    public World(SwarmSettings settings, bool hasTrail)
    {
        Settings = settings;
        _productRandom = settings.RandomOf("product");
        Simulator = new(settings.Seed);
        TrueTime = new(Simulator, Simulator.NewClock(0, TimeSpan.Zero), "true time");
        Trail = hasTrail ? new(Simulator, mostLines: int.MaxValue) : null;

        // Tokens keep rising after a data loss only if the grace period outlasts the difference of two clocks.
        _clockError = TimeSpan.FromSeconds(
            !settings.Has(Switch.ClockErrors) ? 0.025
            : settings.Has(Switch.DataLoss) || settings.Has(Switch.Failovers) ? 1
            : 60);
        Faults = new(Simulator);
        Report = new(Simulator, Trail);
        Log = new(this);
        Checker = new(this);
        MessageFaults = new(this);
        FaultInjector = new(this);
        Network = new(this);
        Store = Store.Of(this);
        Cluster = new(this);
        Callers = new(this);
    }

    /// <summary>Raised when a process ends.</summary>
    public event Action<Node>? Ended;

    public SwarmSettings Settings { get; }

    public Simulator Simulator { get; }

    /// <summary>The clock of what belongs to no process.</summary>
    public Node TrueTime { get; }

    public Trail? Trail { get; }

    public TrailFormatter Formatter { get; } = new();

    public FaultLog Faults { get; }

    public RunReport Report { get; }

    public LogChecker Log { get; }

    public Checker Checker { get; }

    public MessageFaults MessageFaults { get; }

    public FaultInjector FaultInjector { get; }

    public Network Network { get; }

    public Store Store { get; }

    /// <summary>It is set once a run with a <see cref="ScriptedStore"/> has begun.</summary>
    public LuaHost Lua { get; private set; } = null!;

    public Cluster Cluster { get; }

    public Callers Callers { get; }

    /// <summary>Runs to the end. For a process after <see cref="QuietPool.Narrow"/>.</summary>
    public async Task<RunReport> RunAsync()
    {
        if (Store is ScriptedStore)
        {
            Lua = await LuaHost.GetAsync();
        }

        Task? episodes = null;
        Simulator.After(TimeSpan.Zero, () => episodes = RunEpisodesAsync());
        try
        {
            await QuietPool.RunAsync(() =>
            {
                // Type initializers and finalizers draw numbers too, which must not shift those of later events.
                SharedRandom.Seed(_productRandom);
                SeededIds.Refill(_productRandom);
                return episodes?.IsCompleted != true && Simulator.RunNext(Longest);
            });
            Assert.True(episodes!.IsCompleted, "the run does not end");
            await episodes;
        }
        catch (Exception error)
        {
            Report.Add(Rule.NoError, $"{error}");
        }

        Checker.ReviewHistory();
        Report.Close();
        Callers.Dispose();
        Cluster.Dispose();

        // Their remaining work must not draw the random numbers of the next run.
        await QuietPool.RunAsync(static () => false);
        Store.Close();
        return Report;
    }

    public Node NewNode(string name) => new(Simulator, Simulator.NewClock(ClockDrift, _clockError), name);

    public ILockClient NewClient(ILockService service, Node process) => new LockClient(
        service,
        new() { Holder = $"{process}", MaxLocalHandoffs = Settings.Has(Switch.Handoffs) ? 3 : 0 },
        process,
        new Logger<LockClient>(Log));

    /// <summary>Ends a process. The messages that it has sent still arrive.</summary>
    public void End(Node process)
    {
        if (!process.IsGone)
        {
            Trail?.Add($"{process} ENDS");
            process.Kill();
            Ended?.Invoke(process);
        }
    }

    public Task DelayAsync(TimeSpan span) => Task.Delay(span, TrueTime);

    /// <summary>Waits until a moment that may be postponed meanwhile.</summary>
    public async Task DelayUntilAsync(Func<TimeSpan> moment)
    {
        while (moment() - Simulator.Now is { Ticks: > 0 } left)
        {
            await DelayAsync(left + TimeSpan.FromMilliseconds(1));
        }
    }

    /// <summary>Adds a finding if some work fails.</summary>
    public void Watch(Task work) => BackgroundWork.Watch(work, error => Report.Add(Rule.NoError, $"{error}"));

    private async Task RunEpisodesAsync()
    {
        await Cluster.StartAsync();

        // A new Redis has a grace period too.
        await DelayAsync(TimeSpan.FromSeconds(5));
        Log.Start();
        for (var number = 1; number <= Episodes; number++)
        {
            Trail?.Add($"===== episode {number}");
            await new Episode(this, number).RunAsync();
        }

        // Only the history has the local grants of clients, and the grants of a silo that has shut down.
        if (!Settings.Switches.Overlaps([Switch.Handoffs, Switch.Caching, Switch.Shutdowns]))
        {
            Cluster.Running.Where(static silo => silo.HostsLocks).ToList()
                .ForEach(static silo => ContentionCheck.Check(silo.Actors));
        }
    }
}
