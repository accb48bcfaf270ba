using LockActors.TestKit;
using Microsoft.Extensions.Options;

namespace LockActors.Grains.Tests;

/// <summary>After a data loss, no standby serves until the other silos could restore their leases.</summary>
public sealed class DataLossGuardTests
{
    [Fact]
    public async Task Serve_AfterADataLoss_IsRefusedUntilEverySiloHasAnsweredTwice()
    {
        using var rig = new StandbyRig();
        List<bool> servedAtPings = [];
        rig.First.OnPing = () =>
        {
            servedAtPings.Add(rig.Admission.MayServe);
            return Task.FromResult(true);
        };
        await rig.StartDataLossGuardAsync();

        rig.ReportDataLoss();

        await Poll.UntilAsync(() => rig.Admission.MayServe, "the end of the refusal", StandbyRig.Patience);
        Assert.Equal([false, false], servedAtPings);
    }

    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public Task Serve_AfterADataLossBesideASiloThatCannotAnswer_IsRefusedForMaxTtl() => Task.WhenAll(
        AssertRefusedForMaxTtlAsync(static silo => silo.OnPing = FakePeer.Unreachable),
        AssertRefusedForMaxTtlAsync(static silo => silo.Status = SiloStatus.ShuttingDown),
        AssertRefusedForMaxTtlAsync(static silo => silo.ReachesStore = false),
        AssertRefusedForMaxTtlAsync(static silo => silo.GrainTypes = null));

    private static async Task AssertRefusedForMaxTtlAsync(Action<FakePeer> disturb)
    {
        // Two answers would end the refusal after 3 s. The guard always uses the system clock.
        var maxTtl = TimeSpan.FromSeconds(5);
        using var rig = new StandbyRig();
        rig.Get<IOptions<LockGrainOptions>>().Value.Limits = LockLimits.Default.WithMaxTtl(maxTtl);
        rig.Compare(rig.First);
        disturb(rig.First);
        await rig.StartDataLossGuardAsync();
        var lostAt = TimeProvider.System.GetTimestamp();

        rig.ReportDataLoss();

        await Poll.UntilAsync(() => !rig.Get<DataLossGuard>().MayLackLeases, "MaxTtl", StandbyRig.Patience);
        Assert.InRange(TimeProvider.System.GetElapsedTime(lostAt), maxTtl, TimeSpan.MaxValue);
    }
}
