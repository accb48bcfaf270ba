using LockActors.Client;
using LockActors.Contracts;

namespace LockActors.Bench.Overload;

/// <summary>Many free keys that are acquired at the same moment, with a short wait.</summary>
internal static class BurstLoad
{
    private static readonly AcquireOptions Options = new() { Wait = TimeSpan.FromSeconds(1) };

    public static async Task<Outcome> FromTasksAsync(ILockClient client, int keys)
    {
        var tally = new AcquireTally();
        await Task.WhenAll(Enumerable.Range(0, keys)
            .Select(_ => tally.TakeAsync(() => client.AcquireAsync($"{Guid.NewGuid()}", Options))));
        return tally.Summarize();
    }

    public static async Task<Outcome> FromGrainsAsync(LocalSilos silos, int keys)
    {
        var grains = silos.Grains;
        AcquireTally? tally = null;
        var crowd = await Crowd.GatherAsync(grains, keys, () => tally!.TakeAsync(
            () => grains.GetGrain<ILockGrain>($"{Guid.NewGuid()}").AcquireAsync(Options)));

        // Its clock starts now, so that activating the callers is not measured.
        tally = new();
        await crowd.RunAsync();
        return tally.Summarize();
    }
}
