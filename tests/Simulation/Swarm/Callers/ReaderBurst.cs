using LockActors.Client;

namespace LockActors.Simulation.Swarm;

/// <summary>Makes a read lock hot just before the first fault, and adds readers that may then be missing from its
/// journal. Some of those outlast the fault and a grace period.</summary>
internal sealed class ReaderBurst(World world, Random random, FaultWindow window)
{
    /// <summary>One more than the readers that make a lock hot if they join within 100 ms.</summary>
    private const int BurstSize = 101;

    private const int LateReaders = 6;

    private readonly AcquireOptions _options = new()
    {
        Mode = LockMode.Shared,
        Ttl = world.Settings.Has(Switch.ShortTtls) ? random.Between(2, 8) : random.Between(12, 30),
        Wait = TimeSpan.Zero,
        DetectDeadlocks = false,
    };

    public async Task RunAsync()
    {
        var start = window.Start - random.Between(0, 0.15);
        await world.DelayUntilAsync(() => start);
        if (world.Callers.Choose(random) is not { MayShare: true } caller
            || await caller.TryAcquireAsync(_options) is not { } first)
        {
            return;
        }

        await Task.WhenAll(
        [
            .. Enumerable.Range(1, BurstSize).Select(_ => ReadAsync(caller, work: TimeSpan.Zero)),
            .. Enumerable.Range(0, LateReaders).Select(_ => ReadLateAsync()),
        ]);
        await first.ReleaseAsync();
    }

    private async Task ReadLateAsync()
    {
        await world.DelayAsync(random.Between(0.01, 0.2));
        var work = random.Chance(0.5) ? random.Between(0, 0.5) : window.Duration + random.Between(4, 12);
        if (world.Callers.Choose(random) is { MayShare: true } caller)
        {
            await ReadAsync(caller, work);
        }
    }

    private async Task ReadAsync(Caller caller, TimeSpan work)
    {
        if (await caller.TryAcquireAsync(_options) is { } held)
        {
            await world.DelayAsync(work);
            await held.ReleaseAsync();
        }
    }
}
