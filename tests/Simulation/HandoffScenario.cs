using LockActors.Client;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation;

/// <summary>Clients hand a lock with a TTL of 30 s to each other, in every mode. Just after an acquire has returned,
/// the lock's silo pauses, or the gateway sheds load. No holder may lose its lock.</summary>
internal sealed class HandoffScenario(SimulationRun run, Cluster cluster)
{
    private const int Clients = 3;
    private const int Rounds = 8;

    private TimeSpan _calmUntil;

    private Simulator Simulator => run.Simulator;

    public Task RunAsync() => Task.WhenAll(Enumerable.Range(1, Clients).Select(WorkAsync));

    private async Task WorkAsync(int number)
    {
        var node = run.NewNode($"client {number}", TimeSpan.Zero);
        var worker = new Worker(
            node, 0, new LockClient(run.NewService(node), new(), node, new Logger<LockClient>(run.Log)));
        for (var round = 0; round < Rounds; round++)
        {
            await Task.Delay(Simulator.Between(0, 1), node);
            if (await TryAcquireAsync(worker) is { } handle)
            {
                await Task.Delay(InjectFault() + TimeSpan.FromSeconds(2), node);
                Assert.True(handle.IsHeld, $"{worker.Name} has lost its {handle.Mode} lock");
                await run.Holders.ReleaseAsync(handle, disposes: true, TimeSpan.Zero);
            }
        }
    }

    private async Task<ILockHandle?> TryAcquireAsync(Worker worker)
    {
        var mode = Simulator.Random.GetItems(Enum.GetValues<LockMode>(), 1)[0];
        var options = new AcquireOptions
        {
            Ttl = TimeSpan.FromSeconds(30),
            Wait = Simulator.Chance(0.3) ? TimeSpan.Zero : TimeSpan.FromMinutes(2),
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 1 : 0,
        };
        try
        {
            return await run.Holders.TryAcquireAsync(worker, options, CancellationToken.None);
        }
        catch (LockUnavailableException)
        {
            return null;
        }
    }

    /// <summary>Returns how long the fault lasts. Faults do not overlap, so that they cannot add up to a TTL.</summary>
    private TimeSpan InjectFault()
    {
        if (Simulator.Now < _calmUntil)
        {
            return TimeSpan.Zero;
        }

        var pauses = Simulator.Chance(0.7);
        var duration = run.Log.NoteFault(TimeSpan.FromSeconds(pauses ? 3 : 15));
        _calmUntil = Simulator.Now + (1.5 * duration);
        Action<TimeSpan> inject = pauses ? cluster.Pause : cluster.ShedLoad;
        inject(duration);
        return duration;
    }
}
