using LockActors.Client;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation.Sequences;

/// <summary>Two or three events follow each other between two renewals of a lock. Its holder must keep it, no loss may
/// be logged, and a rival must get the lock only after its release. If the store loses data after a crash, the holder
/// may lose its lock, but must know so before the rival gets it.</summary>
internal sealed class SequenceScenario(SimulationRun run, Cluster cluster, EventSequence sequence)
{
    /// <summary>A silo notices the loss of data within a second, and then restores its leases.</summary>
    private const double ShortestGap = 1.2;

    private static readonly TimeSpan DefaultGracePeriod = TimeSpan.FromSeconds(3);

    private readonly TimeSpan _ttl = TimeSpan.FromSeconds(run.Simulator.Chance(0.5) ? 30 : 480);

    private Simulator Simulator => run.Simulator;

    public override string ToString() => $"{sequence}, TTL {_ttl}";

    public async Task RunAsync()
    {
        cluster.MigratesAtOnce = true;
        run.Store.GracePeriod = sequence.LosesDataAfterACrash ? _ttl / 2 : DefaultGracePeriod;
        var holder = NewWorker("holder");
        var options = new AcquireOptions
        {
            Ttl = _ttl,
            Mode = sequence.Mode,
            Limit = sequence.Mode == LockMode.Semaphore ? 1 : 0,
        };
        var handle = await run.Holders.TryAcquireAsync(holder, options, CancellationToken.None);
        Assert.NotNull(handle);

        // The last write that a failover loses is then the grant, or a renewal.
        await Task.Delay(Simulator.Chance(0.5) ? TimeSpan.Zero : _ttl / 3, holder.Process);

        // The calls of a waiter activate the grain, and make it check the store. Half of the runs do without them.
        var rivalry = options with { Mode = options.Limit > 0 ? options.Mode : LockMode.Exclusive, Wait = 2 * _ttl };
        var early = Simulator.Chance(0.5) ? TakeAsync(rivalry) : null;
        run.Log.NoteFault(2 * _ttl);
        foreach (var each in sequence.Events)
        {
            await Task.Delay(Simulator.Between(0.01, 0.5), holder.Process);
            run.Trail?.Add($"event: {each}");
            await Task.Delay(Inject(each), holder.Process);
        }

        var rival = early ?? TakeAsync(rivalry);
        await Task.Delay(_ttl * 1.1, holder.Process);
        Assert.True(handle.IsHeld || sequence.LosesDataAfterACrash, "the holder has lost its lock");
        Assert.False(handle.IsHeld && rival.IsCompleted, "the rival has ended its wait while the lock was held");
        Assert.True(!handle.IsHeld || run.Log.Losses.Count == 0, string.Join('\n', run.Log.Losses));
        await run.Holders.ReleaseAsync(handle, disposes: true, TimeSpan.Zero);
        await rival;
    }

    private async Task TakeAsync(AcquireOptions options)
    {
        var handle = await run.Holders.TryAcquireAsync(NewWorker("rival"), options, CancellationToken.None);
        Assert.True(handle is not null, "the rival has not got the lock after its release");
        await run.Holders.ReleaseAsync(handle, disposes: true, TimeSpan.Zero);
    }

    /// <returns>How long the next event waits at least.</returns>
    private TimeSpan Inject(ClusterEvent next)
    {
        switch (next)
        {
            case ClusterEvent.Deployment:
                cluster.Stop(isAlone: false);
                return TimeSpan.Zero;
            case ClusterEvent.Crash:
                cluster.Kill();
                return TimeSpan.Zero;
            case ClusterEvent.Pause:
                var pause = Simulator.Between(0.1, 1.5);
                cluster.Pause(pause);
                return pause;
            case ClusterEvent.Restart:
                run.Store.Restart();
                return TimeSpan.FromSeconds(ShortestGap);
            default:
                run.Store.FailOver();
                return TimeSpan.FromSeconds(ShortestGap);
        }
    }

    private Worker NewWorker(string name)
    {
        var node = run.NewNode(name, TimeSpan.Zero);
        return new(node, 0, new LockClient(run.NewService(node), new(), node, new Logger<LockClient>(run.Log)));
    }
}
