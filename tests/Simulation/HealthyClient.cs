using LockActors.Client;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation;

/// <summary>An application in a run without faults. It holds the lock briefly and mostly tries, so that the lock is
/// often free or just changing hands when a call arrives: a refusal of a busy lock proves nothing.</summary>
internal sealed class HealthyClient
{
    private const int Rounds = 25;
    private const int Limit = 3;

    private static readonly LockMode[][] Mixtures =
    [
        [LockMode.Exclusive],
        [LockMode.Shared, LockMode.Shared, LockMode.Shared, LockMode.Exclusive],
        [LockMode.Semaphore],
        [LockMode.Shared, LockMode.Shared, LockMode.Upgradeable],
        [LockMode.Exclusive, LockMode.Shared, LockMode.Upgradeable, LockMode.Semaphore],
    ];

    private readonly SimulationRun _run;
    private readonly Node _node;
    private readonly ILockService _service;
    private readonly LockClient _client;
    private readonly LockMode[] _modes;
    private readonly double _pace;
    private readonly TimeSpan _ttl;
    private readonly TimeSpan _keepIdle;

    private HealthyClient(SimulationRun run, int number, LockMode[] modes, double pace)
    {
        _run = run;
        _modes = modes;
        _pace = pace;
        _node = run.NewNode($"client {number}", TimeSpan.Zero);
        _ttl = Simulator.Between(2, 12);
        _keepIdle = run.Keeps && Simulator.Chance(0.7) ? Simulator.Between(0.01, 2) : TimeSpan.Zero;
        _service = run.NewService(_node);
        _client = new LockClient(_service, new(), _node, new Logger<LockClient>(run.Log));
    }

    private Simulator Simulator => _run.Simulator;

    private bool HasShortWaits { get; init; }

    /// <summary>Runs two to four processes with one to three workers each.</summary>
    public static Task RunAllAsync(SimulationRun run, bool hasShortWaits)
    {
        var random = run.Simulator.Random;

        // The simulated store has exclusive leases only, so the other modes need a cluster.
        var modes = Mixtures[run.Loops ? 0 : random.Next(Mixtures.Length)];
        var pace = run.Simulator.Chance(0.5) ? 0.3 : 1.5;
        return Task.WhenAll(
            from number in Enumerable.Range(1, random.Next(2, 5))
            let client = new HealthyClient(run, number, modes, pace) { HasShortWaits = hasShortWaits }
            from worker in Enumerable.Range(0, random.Next(1, 4))
            select client.WorkAsync(new Worker(client._node, worker, client._client)));
    }

    private async Task WorkAsync(Worker worker)
    {
        for (var round = 0; round < Rounds; round++)
        {
            await PauseAsync(_pace);
            for (var left = Simulator.Chance(0.2) ? Simulator.Random.Next(2, 6) : 1; left > 0; left--)
            {
                await TakeAsync(worker);
            }

            if (Simulator.Chance(0.3))
            {
                await _run.Holders.GetAsync(worker, _service);
            }
        }
    }

    private async Task TakeAsync(Worker worker)
    {
        var mode = _modes[Simulator.Random.Next(_modes.Length)];
        var options = new AcquireOptions
        {
            Ttl = _ttl,
            Wait = DrawWait(),
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? Limit : 0,
            Permits = mode == LockMode.Semaphore ? Simulator.Random.Next(1, Limit) : 1,
            KeepIdle = mode == LockMode.Exclusive ? _keepIdle : TimeSpan.Zero,
        };
        using var cancel = new CancellationTokenSource(
            Simulator.Chance(_run.Cancels) ? Simulator.Between(0, 0.1) : Timeout.InfiniteTimeSpan, _node);
        try
        {
            if (await _run.Holders.TryAcquireAsync(worker, options, cancel.Token) is { } handle)
            {
                await HoldAsync(worker, handle);
                await _run.Holders.ReleaseAsync(handle, disposes: Simulator.Chance(0.5), options.KeepIdle);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or LockUnavailableException)
        {
            // It is in the history, and the checker judges it.
        }
    }

    private async Task HoldAsync(Worker worker, ILockHandle handle)
    {
        // A few holds are long enough to be renewed.
        await (Simulator.Chance(0.3) ? Task.CompletedTask : PauseAsync(Simulator.Chance(0.01) ? 5 : 0.05));
        if (handle.Mode == LockMode.Upgradeable && Simulator.Chance(0.5))
        {
            await _run.Holders.TryUpgradeAsync(worker, handle, DrawWait());
            await PauseAsync(0.05);
        }
    }

    private TimeSpan DrawWait() => Simulator.Chance(0.7) ? TimeSpan.Zero
        : HasShortWaits ? Simulator.Between(0.001, 0.1)
        : Simulator.Between(0.3, 3);

    private Task PauseAsync(double mostSeconds) => Task.Delay(Simulator.Between(0, mostSeconds), _node);
}
