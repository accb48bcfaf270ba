using LockActors.TestKit;
using LockActors.Wire;

namespace LockActors.Grains.Tests;

/// <summary>A service sends a holder the validity that remains. The holder allows for clock drift only in that part, so
/// the service must allow for the drift in the part that has passed.</summary>
public sealed class RemainingValidityTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(30);

    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(0)]
    [InlineData(0.005)]
    [InlineData(10)]
    [InlineData(29)]
    public void Validity_ThatIsSentLater_EndsWhenItWouldHaveAtTheService(double delay)
    {
        var renewal = new RenewReply(RenewOutcome.Renewed, Ttl, _clock.Now);
        var grant = new LockGrant
        {
            Key = Some.Key,
            LeaseId = Some.Lease(1),
            Token = new(1),
            TokenBlock = 1,
            Ttl = Ttl,
            ValidFor = Ttl,
            CountedFrom = _clock.Now,
            Confirmed = true,
        };
        _clock.Advance(delay);

        TimeSpan[] sent =
        [
            GrainMessageMapper.Of(renewal, _clock).ValidFor,
            GrainMessageMapper.NoticeOf(grant, Some.Request(1), _clock).ValidFor,
            TimeSpan.FromMilliseconds(RenewAnswer.Of(renewal, _clock.Now).ValidMs!.Value),
            TimeSpan.FromMilliseconds(
                AcquireAnswer.Of(new(LockOutcome.Granted, grant), Some.Request(1), _clock.Now).ValidMs!.Value),
        ];

        Assert.All(sent, left => Assert.InRange(
            Drift.HolderDeadline(_clock.Now, left), grant.ValidUntil - TimeSpan.FromMilliseconds(1), grant.ValidUntil));
    }
}
