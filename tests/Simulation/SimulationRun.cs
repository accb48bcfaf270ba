using LockActors.Actors;
using LockActors.Simulation.Saving;
using LockActors.Simulation.Sequences;

namespace LockActors.Simulation;

/// <summary>The code that ships, from <see cref="Client.LockClient"/> to the actor, in processes that fail: first
/// everything goes wrong; then the world is healed, and everything pending must end and leave nothing.</summary>
internal sealed class SimulationRun
{
    /// <summary>How much faster or slower than true time a clock may run.</summary>
    private const double ClockDrift = 0.0049;

    /// <summary>From here until <see cref="FirstWithReaders"/>, the store loses data.</summary>
    private const int FirstWithDataLoss = 500_000;

    /// <summary>Later seeds have readers, too, still later ones a semaphore with one permit, then readers that become
    /// the writer, then clients that keep their leases, and then loops without a cluster.</summary>
    private const int FirstWithReaders = 1_000_000;
    private const int FirstWithPermits = 2_000_000;
    private const int FirstWithUpgrades = 3_000_000;
    private const int FirstWithKept = 4_000_000;
    private const int FirstWithLoops = 5_000_000;

    /// <summary>Later seeds run a <see cref="SavingScenario"/>: first alone, and then with the faults of silos, the
    /// network and the store.</summary>
    private const int FirstWithSaving = 6_000_000;
    private const int FirstWithSavingAndFaults = 7_000_000;

    /// <summary>Added to any seed: silos are cut off all the time, and the store often does not answer.</summary>
    private const int WithMoreFaults = 10_000_000;

    /// <summary>Later seeds inject no fault at all, and run <see cref="HealthyClient"/>s.</summary>
    private const int FirstHealthy = 20_000_000;

    /// <summary>Later ones also have waits that are shorter than a round trip.</summary>
    private const int FirstWithShortWaits = 21_000_000;

    /// <summary>Later ones run a <see cref="HandoffScenario"/>, which injects its own faults.</summary>
    private const int FirstWithHandoffs = 22_000_000;

    /// <summary>Later ones run a <see cref="SequenceScenario"/>.</summary>
    public const int FirstWithSequences = 29_000_000;

    /// <summary>Added to a seed with faults: the lock's silo often falls silent, and a standby serves the key. That
    /// excludes the seeds with data loss, after which there is no standby.</summary>
    public const int WithStandbys = 100_000_000;

    private static readonly TimeSpan Storm = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(20);

    private readonly Dictionary<Node, TimeSpan> _apartUntil = [];
    private readonly List<(Node Process, LocalLockService Locks)> _services = [];
    private readonly ClientProcess[] _clients;
    private readonly Cluster? _cluster;
    private readonly SavingScenario? _saving;
    private readonly SequenceScenario? _sequence;
    private readonly FaultSchedule _storm;
    private readonly Random _pauses;
    private readonly LockMode _mode;
    private readonly double _moves;
    private readonly double _twins;
    private readonly bool _hasStandbys;
    private Exception? _failure;
    private int _lastClient;

    /// <param name="seed">Draws the faults and all chance.</param>
    /// <param name="isTold">Whether to keep a <see cref="Trail"/>.</param>
    public SimulationRun(int seed, bool isTold)
    {
        _hasStandbys = seed > WithStandbys;
        seed %= WithStandbys;
        var isHealthy = seed > FirstHealthy;
        var hasShortWaits = seed > FirstWithShortWaits;
        var handsOff = seed > FirstWithHandoffs;
        var hasSequence = seed > FirstWithSequences;
        var hasMoreFaults = seed > WithMoreFaults && !isHealthy;
        seed %= WithMoreFaults;
        _pauses = new Random(seed);
        SharedRandom.Seed(_pauses);
        Simulator = new Simulator(seed);
        Trail = isTold ? new Trail(Simulator) : null;
        Log = new RunLog(Simulator, Trail);
        Faults = _storm = isHealthy ? FaultSchedule.DrawHealthy(Simulator) : FaultSchedule.Draw(Simulator);
        Cancels = Some(0.3);
        _moves = Some(0.1);
        _twins = Some(0.1);
        if (hasMoreFaults)
        {
            (_moves, _twins) = (0, 0.3);
            Faults = _storm = Faults with { StoreFaults = 0.3, LateChanges = 0.1, Restarts = 0, Outsiders = 0 };
        }

        var losesData = IsInDataLossRange(seed) && !isHealthy;
        if (losesData)
        {
            // Only the activation still knows a lease that the store lost, so the activation must survive.
            _moves = 0;
            _twins = 0;
            Faults = _storm = Faults with { DataLoss = 0.1, Restarts = 0, Outsiders = 0 };
        }

        var saves = seed > FirstWithSaving && !isHealthy;
        var onlyChangesSilos = saves && seed <= FirstWithSavingAndFaults && !hasMoreFaults;
        if (onlyChangesSilos)
        {
            (_moves, _twins) = (0, 0);
            Faults = _storm = FaultSchedule.DrawHealthy(Simulator);
        }

        if (saves)
        {
            // The checker does not know that a lock delay follows a saved lock that expires.
            Faults = _storm = Faults with { LockDelay = TimeSpan.Zero };
        }

        RecordsHolders = saves || hasSequence || seed % 4 != 2;
        Keeps = isHealthy ? Simulator.Chance(0.25) : seed > FirstWithKept && !saves;
        Loops = isHealthy ? Simulator.Chance(0.4) && !handsOff : seed > FirstWithLoops && !saves;
        Shares = seed > FirstWithReaders && !Keeps ? _pauses.NextDouble() : 0;
        _mode = seed > FirstWithUpgrades ? LockMode.Upgradeable
            : seed > FirstWithPermits ? LockMode.Semaphore
            : LockMode.Shared;
        AnswersAtOnce = Simulator.Chance(0.2);
        Limits = LockLimits.Default with { LivenessWindow = TimeSpan.FromSeconds(4), LockDelay = Faults.LockDelay };

        // Tokens keep rising after the loss of all data only if the clocks have passed the last one.
        SiloClockError = TimeSpan.FromSeconds(hasSequence ? 1 : 30);
        Holders = new Holders(this);
        Network = new Network(this);
        Store = new Store(this);
        var needsCluster = Shares > 0 || Keeps || isHealthy || losesData || saves || _hasStandbys;
        _cluster = !Loops && (Simulator.Chance(0.8) || needsCluster) ? new Cluster(this) : null;
        if (isHealthy)
        {
            _clients = [];
            _sequence = hasSequence ? new(this, _cluster!, EventSequence.Of(seed)) : null;
            Watch(_sequence?.RunAsync() ?? (handsOff
                ? new HandoffScenario(this, _cluster!).RunAsync()
                : HealthyClient.RunAllAsync(this, hasShortWaits)));
            return;
        }

        _saving = saves ? new(this, _cluster!, seed) { Revokes = onlyChangesSilos && Simulator.Chance(0.3) } : null;
        _saving?.Start();
        _clients = saves ? [] : [.. Enumerable.Range(0, Simulator.Random.Next(2, 5)).Select(_ => NewClient())];
        Simulator.After(TimeSpan.FromSeconds(1), DoHarm);
        Simulator.After(Storm, Heal);
    }

    /// <summary>False if the store is like an application's own, which leaves a new activation unknown holders.
    /// </summary>
    public bool RecordsHolders { get; }

    /// <summary>How far the wall clock of a silo may be off.</summary>
    public TimeSpan SiloClockError { get; }

    public Simulator Simulator { get; }

    public FaultSchedule Faults { get; private set; }

    public LockLimits Limits { get; }

    public Network Network { get; }

    public Holders Holders { get; }

    public Store Store { get; }

    public RunLog Log { get; }

    /// <summary>The calls that reached the lock's grain; null without a cluster.</summary>
    public GrainCalls? GrainCalls => _cluster?.Calls;

    /// <summary>How often a client cancels.</summary>
    public double Cancels { get; }

    /// <summary>How often a client of a cluster asks for the lock in another mode than the exclusive one.</summary>
    public double Shares { get; }

    /// <summary>Whether clients keep their leases when the last holder is done.</summary>
    public bool Keeps { get; }

    /// <summary>Whether clients take the lock several times in a row, and recall leases through the store.</summary>
    public bool Loops { get; }

    /// <summary>Whether the store answers within the actor's turn, as memory does.</summary>
    public bool AnswersAtOnce { get; }

    public bool IsHealed { get; private set; }

    public Trail? Trail { get; }

    public override string ToString() =>
        $"{(_cluster is null ? "in process" : "cluster")}, at {Simulator.Now}, {_storm}, moves {_moves:0.00}, "
        + $"twins {_twins:0.00}, cancels {Cancels:0.00}, {nameof(AnswersAtOnce)} {AnswersAtOnce}, "
        + (_saving?.ToString() ?? _sequence?.ToString() ?? $"{_mode} {Shares:0.00}");

    /// <summary>Whether <see cref="WithStandbys"/> may be added to a seed. The store of this world has no grace period,
    /// and its standbys no <c>DataLossGuard</c>, so a lease that only one activation knows would be granted again.
    /// </summary>
    public static bool ModelsStandbysIn(int seed) => seed is > 0 and <= FirstHealthy && !IsInDataLossRange(seed);

    /// <summary>Runs to the end. For a process after <see cref="QuietPool.Narrow"/>.</summary>
    public async Task RunAsync()
    {
        await QuietPool.RunAsync(() =>
        {
            if (_failure is not null)
            {
                throw new InvalidOperationException("Some work failed.", _failure);
            }

            Assert.True(Simulator.Now < Longest, "something goes on and on after all is over");
            SharedRandom.Seed(_pauses);
            return Simulator.RunNext(TimeSpan.MaxValue);
        });
        CheckEnd();
    }

    public Node NewNode(string name, TimeSpan wallError) =>
        new(Simulator, Simulator.NewClock(ClockDrift, wallError), name);

    /// <summary>The way of a client process to the lock: over the cluster, or an actor of its own on the shared
    /// store.</summary>
    public ILockService NewService(Node client)
    {
        if (_cluster is not null)
        {
            return _cluster.NewService(client);
        }

        var service = new LocalLockService(
            new LocalLockOptions { Limits = Limits, Store = Store.Connect(client), Audit = Log }, client);
        _services.Add((client, service));
        return service;
    }

    /// <summary>A mode but the exclusive one. Upgradeable readers have others beside them.</summary>
    public LockMode DrawMode() =>
        _mode == LockMode.Upgradeable && Simulator.Chance(0.5) ? LockMode.Shared : _mode;

    public bool AreApart(Node from, Node to) =>
        !IsHealed && (IsApart(from) || IsApart(to));

    /// <summary>Ends the run if some work fails.</summary>
    public void Watch(Task work) => _ = work.ContinueWith(
        failed => _failure ??= failed.Exception,
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    private bool IsApart(Node node) => _apartUntil.GetValueOrDefault(node) > Simulator.Now;

    private ClientProcess NewClient() => new(this, ++_lastClient);

    private double Some(double most) => Simulator.Chance(0.5) ? Simulator.Random.NextDouble() * most : 0;

    private void DoHarm()
    {
        Holders.Read();
        if (IsHealed)
        {
            return;
        }

        Simulator.After(TimeSpan.FromSeconds(1), DoHarm);
        for (var i = 0; i < _clients.Length; i++)
        {
            HarmClient(ref _clients[i]);
        }

        if (Simulator.Chance(Faults.Outsiders))
        {
            Store.TakeFromOutside(Log.NoteFault(Simulator.Between(0.2, 3)));
        }

        if (Faults.DataLoss > 0 && Simulator.Chance(Faults.DataLoss))
        {
            Store.LoseData();
        }

        if (_cluster is not null)
        {
            HarmCluster(_cluster);
        }
    }

    private void HarmClient(ref ClientProcess client)
    {
        if (Simulator.Chance(Faults.Crashes / 2))
        {
            Log.NoteFault();
            client.Node.Kill();
            Holders.End(client.Node);
            client = NewClient();
        }

        if (Simulator.Chance(Faults.Pauses / 2))
        {
            client.Node.Freeze(Log.NoteFault(Simulator.Between(0.1, 15)));
        }

        if (Simulator.Chance(Faults.Partitions))
        {
            _apartUntil[client.Node] = Simulator.Now + Simulator.Between(1, 15);
        }
    }

    private void HarmCluster(Cluster cluster)
    {
        if (Simulator.Chance(Faults.Pauses))
        {
            cluster.Pause(Log.NoteFault(Simulator.Between(0.1, 8)));
        }

        if (Simulator.Chance(Faults.Restarts))
        {
            Log.NoteFault();
            cluster.Kill();
        }

        if (Simulator.Chance(_moves))
        {
            Log.NoteFault();
            cluster.Deactivate();
        }

        if (Simulator.Chance(_twins))
        {
            cluster.CutOff(Log.NoteFault(Simulator.Between(0.1, 15)));
        }

        if (_hasStandbys && Simulator.Chance(0.3))
        {
            cluster.FallSilent(Simulator.Between(0.5, 10));
        }
    }

    private static bool IsInDataLossRange(int seed) =>
        seed % WithMoreFaults is > FirstWithDataLoss and <= FirstWithReaders;

    private void Heal()
    {
        IsHealed = true;
        Faults = Faults.Heal();
    }

    private void CheckEnd()
    {
        Log.Check(Holders.History);
        GrainCalls?.Check(Log);
        Assert.All(_clients, static client => Assert.Equal(client.Workers, client.Done));
        Assert.True(_saving?.IsDone != false, "a client that saves its locks never finished");
        Assert.True(Store.IsFree, "a lease is left in the store");
        Assert.All(_cluster?.All ?? [], static silo => Assert.Empty(silo.Services.Table.Index.All()));
        Assert.All(_cluster?.All ?? [], static silo => ContentionCheck.Check(silo.Services.Table));
        Assert.All(
            _services.Where(static service => !service.Process.IsGone),
            static service => Assert.Equal(0, service.Locks.ActorCount));
    }
}
