using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.TestKit;
using static LockActors.Redis.VoterStatus;

namespace LockActors.Redis.Tests;

/// <summary>Masters whose round trip takes longer than the default <c>NodeTimeout</c>.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class DistantMasterTests
{
    private static readonly RedisServerOptions Distant = new() { Latency = TimeSpan.FromMilliseconds(400) };

    [RedisFact]
    public async Task Acquire_WithTheDefaultTimeout_IsGranted()
    {
        await using var rig = await QuorumRig.StartAsync(options: Distant);
        var service = rig.Service(await OpenAsync(rig, new RedisLeaseOptions().NodeTimeout));

        // The first vote has a longer timeout. A busy machine may delay a later one, but not all of them.
        await service.TakeAsync("first");
        await service.TakeSoonAsync("second");
    }

    [RedisTheory]
    [InlineData(60, 3)]
    [InlineData(50, 0)]
    [InlineData(5000, 0)]
    public async Task Check_ReportsATimeoutThatIsSetBelowTheRoundTrip(int milliseconds, int expected)
    {
        await using var rig = await QuorumRig.StartAsync(options: Distant);
        var store = await OpenAsync(rig, TimeSpan.FromMilliseconds(milliseconds));

        var findings = await ((IHasMasterChecks)store).CheckMastersAsync(LockRequests.Patience);

        Assert.Equal(
            expected, findings.Count(static one => one is { EventId: 2055, Level: StoreFindingLevel.Warning }));
    }

    private static async Task<ILeaseStore> OpenAsync(RedisRig rig, TimeSpan nodeTimeout)
    {
        var store = rig.Store(options => QuorumRig.Excluding(options) with
        {
            Masters = [.. rig.Servers.Select(static server => $"{server.AnnouncedEndPoint},{PatientRedis.Words}")],
            NodeTimeout = nodeTimeout,
        });
        await store.UntilStatusAsync(Voter, Voter, Voter);
        return store;
    }
}
