using LockActors.Client;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation;

/// <summary>An application whose workers take the lock, keep it for a while and give it back, with nothing but
/// <see cref="LockClient"/>.</summary>
internal sealed class ClientProcess
{
    /// <summary>Longer than all that the storm left behind can hold up a waiter.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly SimulationRun _run;
    private readonly TimeSpan _keepIdle;
    private readonly TimeSpan _ttl;
    private readonly double _longestPause = 2;
    private readonly double _longestHold = 8;

    public ClientProcess(SimulationRun run, int number)
    {
        _run = run;
        Node = run.NewNode($"client {number}", TimeSpan.Zero);
        _ttl = run.Simulator.Between(2, 12);
        var options = new LockClientOptions { MaxLocalHandoffs = run.Simulator.Random.Next(3) };
        if (run.Keeps && run.Simulator.Chance(run.Loops ? 0.3 : 0.8))
        {
            _keepIdle = run.Simulator.Between(0.01, 4);
            options.Acquire = new AcquireOptions { KeepIdle = _keepIdle };

            // Some come again at once, and some seldom: nothing is kept while others wait.
            (_longestPause, _longestHold) = (run.Simulator.Chance(0.5) ? 0.1 : 30, 0.2);
        }

        var client = new LockClient(run.NewService(Node), options, Node, new Logger<LockClient>(run.Log));
        Workers = run.Simulator.Random.Next(1, 4);
        for (var i = 0; i < Workers; i++)
        {
            run.Watch(WorkAsync(new Worker(Node, i, client)));
        }
    }

    public Node Node { get; }

    public int Workers { get; }

    /// <summary>How many workers got the lock once more in the healed world, and are done.</summary>
    public int Done { get; private set; }

    private Simulator Simulator => _run.Simulator;

    private async Task WorkAsync(Worker worker)
    {
        while (!_run.IsHealed)
        {
            await PauseAsync(_longestPause);
            try
            {
                for (var left = _run.Loops ? Simulator.Random.Next(12) : 0; left > 0 && !_run.IsHealed; left--)
                {
                    await TakeAsync(worker, 0.002);
                }

                await TakeAsync(worker, _run.Loops && Simulator.Chance(0.9) ? 0.01 : _longestHold);
            }
            catch (Exception error) when (error is LockUnavailableException or OperationCanceledException)
            {
                // So is the storm.
            }
        }

        var patient = new AcquireOptions { Ttl = _ttl, Wait = Patience };
        var handle = await _run.Holders.TryAcquireAsync(worker, patient, CancellationToken.None);
        Assert.True(handle is not null, $"a client waited for {Patience} in the healed world");
        await HoldAsync(worker, handle, 1);
        Done++;
    }

    private async Task TakeAsync(Worker worker, double longestHold)
    {
        var wait = Simulator.Chance(0.2) ? TimeSpan.Zero : Simulator.Between(1, 60);
        using var cancel = new CancellationTokenSource(
            Simulator.Chance(_run.Cancels) ? Simulator.Between(0, 10) : Timeout.InfiniteTimeSpan, Node);
        var mode = _run.Shares > 0 && Simulator.Chance(_run.Shares) ? _run.DrawMode() : LockMode.Exclusive;
        var options = new AcquireOptions
        {
            Ttl = _ttl,
            Wait = wait,
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 1 : 0,
        };
        var handle = await _run.Holders.TryAcquireAsync(worker, options, cancel.Token);
        if (handle is not null)
        {
            await HoldAsync(worker, handle, longestHold);
        }
    }

    private async Task HoldAsync(Worker worker, ILockHandle handle, double mostSeconds)
    {
        await PauseAsync(mostSeconds);
        if (handle.Mode == LockMode.Upgradeable)
        {
            try
            {
                await _run.Holders.TryUpgradeAsync(worker, handle, Simulator.Between(0, 10));
                await PauseAsync(mostSeconds);
            }
            catch (Exception error) when (error is LockLostException or LockUnavailableException)
            {
                // It reads on, or has lost the lock.
            }
        }

        await _run.Holders.ReleaseAsync(handle, disposes: Simulator.Chance(0.5), _keepIdle);
    }

    private Task PauseAsync(double mostSeconds) => Task.Delay(Simulator.Between(0, mostSeconds), Node);
}
