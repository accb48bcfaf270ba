using LockActors.Contracts;
using LockActors.TestKit;
using static LockActors.Grains.Tests.TwoActivationsRig;

namespace LockActors.Grains.Tests;

/// <summary>The only silo resumes from a pause, and runs the requests that have waited in its sockets.</summary>
public sealed class ResumedLoneSiloTests
{
    public static TheoryData<bool, LockMode> Cases => new()
    {
        { true, LockMode.Exclusive },
        { true, LockMode.Semaphore },
        { false, LockMode.Exclusive },
        { false, LockMode.Shared },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task TryAcquire_WhoseCallerHasLeft_BlocksOnlyForTheConfirmWindow(bool isDurable, LockMode mode)
    {
        using var rig = new TwoActivationsRig(members: 1, isDurable);
        rig.Pause();
        await rig.Service.ReleaseAsync(Key, (await TryAsync(rig, mode)).Grant!.LeaseId);

        await rig.ResumeAsync();
        rig.PassConfirmWindow();

        Assert.Equal(LockOutcome.Granted, (await TryAsync(rig)).Outcome);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 3)]
    [InlineData(false, 3)]
    public async Task Acquire_OfAnOrleansClientThatHasLeft_BlocksOnlyForTheConfirmWindow(bool isDurable, int wait)
    {
        using var rig = new TwoActivationsRig(members: 1, isDurable);
        var request = new LockRequest { Id = RequestId.New(), Wait = TimeSpan.FromSeconds(wait) };
        rig.Pause();
        await rig.Service.ReleaseAsync(Key, (await rig.Service.AcquireAsync(Key, request).Soon()).Grant!.LeaseId);

        await rig.ResumeAsync();
        rig.PassConfirmWindow();

        Assert.Equal(LockOutcome.Granted, (await TryAsync(rig)).Outcome);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task TryAcquire_WhoseCallerStillListens_GetsAFinalGrant(bool isDurable, LockMode mode)
    {
        using var rig = new TwoActivationsRig(members: 1, isDurable);
        rig.StayResuming();

        var grant = (await TryAsync(rig, mode)).Grant!;
        rig.PassConfirmWindow();

        Assert.Equal((true, LockRequest.DefaultTtl), (grant.Confirmed, grant.ValidFor));
        Assert.Equal(LockOutcome.Busy, (await TryAsync(rig)).Outcome);
    }

    /// <summary>Its server notices a disconnect, and a second pause would end a provisional grant.</summary>
    [Fact]
    public async Task Acquire_OverHttpThatWaitsAndIsLate_NeedsNoConfirmation()
    {
        using var rig = new TwoActivationsRig(members: 1);
        rig.StayResuming();
        rig.InTransit = static call => call with { ProxyAskedAt = call.ProxyAskedAt - 3_000_000 };
        var request = new LockRequest { Id = RequestId.New(), Wait = TimeSpan.FromSeconds(9), OutlivesCall = true };

        var reply = await rig.Service.AcquireAsync(Key, request).Soon();

        Assert.True(reply.Grant!.Confirmed);
        Assert.DoesNotContain(nameof(ILockGrain.ConfirmAsync), rig.Calls);
    }

    private static Task<AcquireReply> TryAsync(TwoActivationsRig rig, LockMode mode = LockMode.Exclusive) =>
        rig.Service.AcquireAsync(Key, new LockRequest
        {
            Id = RequestId.New(),
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 1 : 0,
            OutlivesCall = true,
            AnswersWhenCancelled = true,
        }).Soon();
}
