using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A slow caller may get its provisional grant only from a repeated call, at either activation. Its
/// confirmation then takes another round trip.</summary>
public sealed class RepeatedSlowCallTests : GrainAndStandby
{
    private const double RoundTrip = 2.2;

    public static TheoryData<LockMode, bool, bool> Cases => new()
    {
        { LockMode.Exclusive, false, false },
        { LockMode.Exclusive, true, false },
        { LockMode.Exclusive, true, true },
        { LockMode.Shared, false, false },
        { LockMode.Shared, false, true },
        { LockMode.Upgradeable, false, true },
        { LockMode.Semaphore, false, false },
        { LockMode.Semaphore, false, true },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void Repeat_OfASlowCaller_LeavesARoundTripToConfirm(LockMode mode, bool hasScope, bool isAtStandby)
    {
        var (at, grant) = GrantTwice(mode, hasScope, isAtStandby, RoundTrip);

        Expire(at, RoundTrip);

        Assert.Equal(AnswerKind.Renewed, Key.Ask(at, rig => rig.Confirm(grant.Lease, Some.Request(1))));
        Expire(at, 20);
        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Repeat_OfASlowCallerThatExits_BlocksTheLockForABoundedTime(
        LockMode mode, bool hasScope, bool isAtStandby)
    {
        var (at, _) = GrantTwice(mode, hasScope, isAtStandby, roundTrip: 20);

        Expire(at, 1.02 * (LockLimits.Default.LivenessWindow + LockLimits.Default.ConfirmWindow).TotalSeconds);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Repeat_OfAFastCaller_GetsNoLongerWindow(LockMode mode, bool hasScope, bool isAtStandby)
    {
        var (at, _) = GrantTwice(mode, hasScope, isAtStandby, roundTrip: 0, repeatsAfter: 1);

        Expire(at, 1.02 * LockLimits.Default.ConfirmWindow.TotalSeconds);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }

    /// <summary>A final grant would have cost the caller only one call's time of its TTL.</summary>
    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public void Confirmation_OfASlowCaller_StartsItsValidityAnew(LockMode mode)
    {
        var request = Overdue(Request(1, mode)) with { RoundTrip = TimeSpan.FromSeconds(RoundTrip) };
        var grant = Acquire(Grain, request);
        Expire(Grain, RoundTrip);
        var confirmedAt = Grain.Now;

        var confirmed = Assert.Single(Key.Run(Grain, rig => rig.Confirm(grant.Lease)));

        Assert.Equal((confirmedAt, request.Ttl), (confirmed.CountedFrom, confirmed.ValidFor));
    }

    private (Rig At, Answer Grant) GrantTwice(
        LockMode mode, bool hasScope, bool isAtStandby, double roundTrip, double repeatsAfter = 1 + RoundTrip)
    {
        var request = Overdue(hasScope ? InScope(1) : Request(1, mode)) with
        {
            RoundTrip = TimeSpan.FromSeconds(roundTrip),
        };
        var first = Acquire(Grain, request);
        Pass(repeatsAfter);
        var at = isAtStandby ? Standby : Grain;
        var second = Acquire(at, request);
        Assert.Equal((AnswerKind.Granted, first.Lease, false), (second.Kind, second.Lease, second.Confirmed));
        return (at, second);
    }

    private void Expire(Rig at, double seconds)
    {
        Pass(seconds);
        Key.Run(at, static rig => rig.Expire());
    }
}
