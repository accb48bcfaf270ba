using LockActors.Grains.Tests.StoredHolders;
using LockActors.TestKit;
using Xunit.Abstractions;
using static LockActors.Grains.Tests.RoundTrips.Calls;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The store calls for callers that acquire and release in a loop, starting from a free key.</summary>
public sealed class SteadyLoopRoundTripTests(RoundTripHosts hosts, ITestOutputHelper output)
    : RoundTripSuite(hosts, output)
{
    private const int Rounds = 5;

    public static TheoryData<HostKind, StoreKind, LockMode> Permits => Setups(LockMode.Semaphore);

    /// <summary>An acquire or a release waits for at most the write in flight and the next one.</summary>
    [RedisTheory]
    [MemberData(nameof(ReadersAndPermits))]
    public async Task Loop_WithRoomForEveryCaller_SharesWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);

        await LoopAsync(Request(mode, limit: Callers));

        AssertAtMost(writes: 4 * Rounds);
    }

    /// <summary>A released permit waits for at most the write in flight, and the next one grants it.</summary>
    [RedisTheory]
    [MemberData(nameof(Permits))]
    public async Task Loop_OnASemaphoreOfEight_ServesEightWithTwoWrites(HostKind host, StoreKind store, LockMode mode)
    {
        await BeginAsync(host, store, mode);

        await LoopAsync(Request(mode, limit: 8));

        AssertAtMost(writes: (2 * Callers * Rounds / 8) + 4);
    }

    /// <summary>Each caller releases as soon as it is granted, as it does if its hold is shorter than a round trip.
    /// </summary>
    private async Task LoopAsync(LockRequest request)
    {
        // A caller has no call between its rounds.
        var calls = new Task?[Callers];
        var roundsLeft = new int[Callers];
        Array.Fill(roundsLeft, Rounds);
        while (roundsLeft.Any(static left => left > 0) || calls.Any(static call => call is not null))
        {
            if (!Enumerable.Range(0, Callers).Any(CanContinue))
            {
                await Run.StepAsync(() => Enumerable.Range(0, Callers).Any(CanContinue));
            }

            foreach (var caller in Enumerable.Range(0, Callers).Where(CanContinue))
            {
                calls[caller] = await ContinueAsync(caller);
            }
        }

        bool CanContinue(int caller) => calls[caller]?.IsCompleted ?? roundsLeft[caller] > 0;

        async Task<Task?> ContinueAsync(int caller)
        {
            switch (calls[caller])
            {
                case Task<AcquireReply> acquire:
                    return (await Run.StartAsync(Release(LeasesOf([await acquire]))))[0];
                case Task<ReleaseReply> release:
                    AssertReleased([await release]);
                    return null;
                default:
                    roundsLeft[caller]--;
                    return (await Run.StartAsync(Acquire(request with { Id = RequestId.New() })))[0];
            }
        }
    }
}
