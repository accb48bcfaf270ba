using LockActors.Contracts;
using LockActors.TestKit;
using static LockActors.Grains.Tests.TwoActivationsRig;

namespace LockActors.Grains.Tests;

/// <summary>A try-acquire reaches the only silo seconds after it was sent.</summary>
public sealed class LateTryAcquireTests
{
    public static IEnumerable<object[]> Cases =>
        from mode in Enum.GetValues<LockMode>()
        from isDurable in new[] { false, true }
        select new object[] { mode, isDurable };

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Copy_OfARefusedTry_BlocksNoLongerThanADeadWaiter(LockMode mode, bool isDurable)
    {
        using var rig = new TwoActivationsRig(members: 1, isDurable);
        var holder = (await TryAsync(rig)).Grant!;
        AcquireCall? copy = null;
        rig.InTransit = call => copy ??= call;
        Assert.Equal(LockOutcome.Busy, (await TryAsync(rig, mode)).Outcome);
        rig.InTransit = static call => call;
        await rig.Service.ReleaseAsync(Key, holder.LeaseId).Soon();
        rig.Clock.Advance(4);

        Assert.Equal(LockOutcome.Granted, (await rig.DeliverAsync(copy!)).Outcome);
        rig.Clock.Advance(LockLimits.Default.LivenessWindow);
        rig.PassConfirmWindow();

        Assert.Equal(LockOutcome.Granted, (await TryAsync(rig)).Outcome);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Try_OfACallerWhoseClockIsBehind_GetsAFinalGrant(LockMode mode, bool isDurable)
    {
        using var rig = new TwoActivationsRig(members: 1, isDurable);
        rig.InTransit = static call => call with { AskedAt = call.AskedAt - TimeSpan.MicrosecondsPerMinute };

        var grant = (await TryAsync(rig, mode)).Grant!;
        rig.PassConfirmWindow();

        Assert.Equal((true, LockRequest.DefaultTtl), (grant.Confirmed, grant.ValidFor));
        Assert.Equal(LockOutcome.Busy, (await TryAsync(rig)).Outcome);
    }

    private static Task<AcquireReply> TryAsync(TwoActivationsRig rig, LockMode mode = LockMode.Exclusive) =>
        rig.Service.AcquireAsync(
            Key, new() { Id = RequestId.New(), Mode = mode, Limit = mode == LockMode.Semaphore ? 1 : 0 }).Soon();
}
