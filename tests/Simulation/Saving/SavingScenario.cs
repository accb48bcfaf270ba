namespace LockActors.Simulation.Saving;

/// <summary>Runs <see cref="SavingClient"/>s while the silo of the lock's grain is replaced again and again. Twenty
/// consecutive seeds combine each mixture of lock modes with each <see cref="SiloChange"/>.</summary>
internal sealed class SavingScenario(SimulationRun run, Cluster cluster, int seed)
{
    /// <summary>A waiter finds the next activation with its next poll, and an unconfirmed grant lasts 2 s.</summary>
    private static readonly TimeSpan QueueRecovery = TimeSpan.FromSeconds(4);

    private static readonly LockMode[][] Mixtures =
    [
        [LockMode.Exclusive],
        [LockMode.Semaphore],
        [LockMode.Shared, LockMode.Shared, LockMode.Exclusive],
        [LockMode.Shared, LockMode.Upgradeable, LockMode.Upgradeable],
        [LockMode.Exclusive, LockMode.Shared, LockMode.Upgradeable, LockMode.Semaphore, LockMode.Semaphore],
    ];

    private readonly LockMode[] _modes = Mixtures[seed % Mixtures.Length];
    private readonly SiloChange _change = (SiloChange)(seed / Mixtures.Length % Enum.GetValues<SiloChange>().Length);
    private readonly List<SavingClient> _clients = [];
    private readonly List<Task> _work = [];

    public EndedLeases Ended { get; } = new(run);

    public int Limit { get; } = run.Simulator.Random.Next(2, 4);

    /// <summary>Whether clients revoke. A revoke that a fault delays could end any later lease.</summary>
    public bool Revokes { get; init; }

    public bool IsDone => _work.TrueForAll(static work => work.IsCompletedSuccessfully);

    private Simulator Simulator => run.Simulator;

    public override string ToString() => $"{_change} with {string.Join('+', _modes.Distinct())}";

    public void Start()
    {
        // Saved locks expire, which the silos rightly warn of.
        run.Log.NoteSiloChange();
        _clients.AddRange(Enumerable.Range(1, Simulator.Random.Next(3, 6))
            .Select(number => new SavingClient(run, this, number)));
        _work.AddRange(_clients.Select(static client => client.WorkAsync()));
        _work.AddRange(_clients.Select(client => Ended.PresentAsync(client.Worker, client.Service)));
        _work.ForEach(run.Watch);
        Simulator.After(Simulator.Between(2, 15), ChangeSilo);
    }

    public LockMode DrawMode() => _modes[Simulator.Random.Next(_modes.Length)];

    public Worker DrawWorker() => _clients[Simulator.Random.Next(_clients.Count)].Worker;

    private void ChangeSilo()
    {
        if (run.IsHealed)
        {
            return;
        }

        Simulator.After(Simulator.Between(0.5, 15), ChangeSilo);
        var change = _change == SiloChange.Any ? (SiloChange)Simulator.Random.Next((int)SiloChange.Any) : _change;
        run.Trail?.Add($"{change} of {cluster.Home.Node}");
        run.Log.NoteSiloChange();
        if (change != SiloChange.Kill)
        {
            run.Log.ExcuseRefusals(QueueRecovery);
            cluster.Stop(isAlone: change == SiloChange.Restart);
            return;
        }

        // Only a call that the crash interrupts may leave a lease without a holder.
        if (run.Holders.HasOpenCall)
        {
            run.Log.NoteFault();
        }

        cluster.Kill();
    }
}
