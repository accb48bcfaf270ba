using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>An upgrade replaces a lease that is still held.</summary>
public sealed class RedlockUpgradeTests
{
    private static readonly LockKey Key = "upgrade";

    [RedisTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Upgrade_WhileAMajorityIsSilent_LeavesTheLockHeldUntilItsRelease(bool renews)
    {
        await using var rig = await RedisRig.StartAsync(3);
        var service = rig.Service(static options => options with { NodeTimeout = TimeSpan.FromMilliseconds(200) });
        var ttl = 2 * LockRequests.Patience;
        var reader = (await AcquireAsync(LockRequests.New(ttl, LockRequests.Patience))).Grant!;
        await rig.UntilAllVotedAsync(service, reader);

        // Not SIGSTOP: any SIGCONT to the process group of the tests would let the masters vote.
        await Task.WhenAll(rig.Servers.Skip(1).Select(static server => server.AskAsync("CLIENT PAUSE 3600000 WRITE")));

        var upgrade = await AcquireAsync(LockRequests.New() with { Raises = reader.LeaseId });
        await Task.WhenAll(rig.Servers.Skip(1).Select(static server => server.AskAsync("CLIENT UNPAUSE")));

        var other = rig.Service();
        Assert.Equal(LockOutcome.Busy, (await other.TryAsync(Key)).Outcome);
        Assert.Equal(LockOutcome.Unavailable, upgrade.Outcome);
        if (renews)
        {
            await service.RenewSoonAsync(reader);
        }

        await service.ReleaseAsync(reader);
        await other.TakeSoonAsync(Key);

        // As a grain asks: without a server there are no upgrades.
        Task<AcquireReply> AcquireAsync(LockRequest request) => service.Table.Get(Key)
            .AcquireAsync(request with { Mode = LockMode.Upgradeable }, service, CancellationToken.None).Soon();
    }
}
