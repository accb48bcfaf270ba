using LockActors.Client;
using LockActors.Contracts;
using Orleans.Runtime.Placement;

namespace LockActors.UpgradeClient;

/// <summary>Runs loads on lock grains, without a registered lock client.</summary>
internal static class GrainLocks
{
    private static readonly TimeSpan SetUpWait = TimeSpan.FromMinutes(1);
    private static readonly AcquireOptions Exclusive = new() { Wait = SteadyLoad.Wait, Ttl = SteadyLoad.Ttl };

    private static readonly AcquireOptions[] Modes =
    [
        Exclusive,
        Exclusive with { Mode = LockMode.Shared },
        Exclusive with { Mode = LockMode.Upgradeable },
        Exclusive with { Mode = LockMode.Semaphore, Limit = 3 },
    ];

    /// <summary>Runs a <see cref="SteadyLoad"/> whose held locks have all modes.</summary>
    public static async Task RunSteadyLoadAsync(IGrainFactory grains)
    {
        SiloAddress[] silos = [.. (await grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true)).Keys];
        await new SteadyLoad(HoldAsync, key => AcquireAsync(grains, key, Exclusive)).RunAsync();

        // Each silo gets a third of the held locks, also if the caller is one of them.
        async Task<AnyHandle> HoldAsync(int number)
        {
            RequestContext.Set(IPlacementDirector.PlacementHintKey, silos[number % silos.Length]);
            return await AcquireAsync(grains, $"held/{number}", Modes[number % Modes.Length] with { Wait = SetUpWait });
        }
    }

    /// <summary>Runs a <see cref="RenewingLoad"/> with the default TTL and placement.</summary>
    public static Task RunRenewingLoadAsync(IGrainFactory grains, int count) =>
        RenewingLoad.RunAsync(count, key => AcquireAsync(grains, key, new() { Wait = SetUpWait }));

    private static async Task<AnyHandle> AcquireAsync(IGrainFactory grains, string key, AcquireOptions options)
    {
        var handle = await grains.GetGrain<ILockGrain>(key).AcquireAsync(options);
        return new(handle, () => handle.IsHeld);
    }
}
