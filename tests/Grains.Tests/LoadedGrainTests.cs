using LockActors.Actors;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>A grain has loaded its free key while it was activated, and its first call has yet to run. If it were
/// deactivated now, Orleans would forward that call, and fail it after the second time.</summary>
public sealed class LoadedGrainTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Actor_AmongMoreFreeKeysThanAreKept_StaysForASecond(bool wasUsedBefore)
    {
        await using var cluster = PatientCluster.InProcessBuilder(1).ConfigureSilo((_, silo) =>
        {
            silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, _clock);
            silo.AddLockGrains(options =>
            {
                options.Store = new SharedLeaseStore(_clock);
                options.MaxRecurringKeys = 0;
            });
            silo.AddIncomingGrainCallFilter(static call =>
                call.Grain is ILockGrain ? throw new UnauthorizedAccessException() : call.Invoke());
        }).Build();
        await cluster.DeployAsync();
        var table = cluster.GetSiloServiceProvider().GetRequiredService<LockGrainServices>().Table;
        if (wasUsedBefore)
        {
            await table.Get("loaded").CancelAsync(RequestId.New());
            _clock.Advance(0.5);
            await UseOtherKeysAsync(table, "before");
            Assert.Null(table.Find("loaded"));
        }

        await Assert.ThrowsAsync<UnauthorizedAccessException>(
            () => cluster.Client.GetGrain<ILockGrain>("loaded").AcquireAsync(new()).AsTask());

        await UseOtherKeysAsync(table, "meanwhile");

        Assert.NotNull(table.Find("loaded"));
        _clock.Advance(1.1);
        await UseOtherKeysAsync(table, "later");
        await Poll.UntilAsync(() => table.Find("loaded") is null, "the eviction", Patience);
    }

    private static async Task UseOtherKeysAsync(ActorTable table, string prefix)
    {
        for (var i = 0; i < 2 * IdleActorEvictor.Capacity; i++)
        {
            await table.Get($"{prefix}/{i}").CancelAsync(RequestId.New());
        }
    }
}
