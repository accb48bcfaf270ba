using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>A silo gives more time to a caller whose calls are slow, but not to a call that its own pause has delayed.
/// </summary>
public sealed class CallArrivalTests
{
    private const long Now = 1_800_000_000_000_000;

    [Theory]
    [InlineData(0.3, 0, false, 0)]
    [InlineData(2.5, 0, false, 5)]
    [InlineData(-2.5, 0, false, 5)]
    [InlineData(2.5, 0, true, 0)]
    [InlineData(60, 0.01, false, 0)]
    [InlineData(0, 2.5, false, 2.5)]
    [InlineData(9, 2.5, true, 2.5)]
    [InlineData(-1e12, 0, false, 20)]
    public void Read_OfALateCall_PrefersTheMeasuredRoundTrip(double age, double measured, bool wasPaused, double result)
    {
        var call = new AcquireCall { AskedAt = Ago(age), RoundTrip = TimeSpan.FromSeconds(measured) };

        Assert.Equal(TimeSpan.FromSeconds(result), Read(call, wasPaused).RoundTrip);
    }

    [Theory]
    [InlineData(1.1, 1, 0)]
    [InlineData(3.5, 1, 5)]
    public void Read_OfAResentCall_IsOverdueButNotSlowBecauseOfTheSilence(double age, double resentAfter, double result)
    {
        var call = new AcquireCall { AskedAt = Ago(age), ResentAfter = TimeSpan.FromSeconds(resentAfter) };

        var request = Read(call, wasPaused: false);

        Assert.Equal((true, TimeSpan.FromSeconds(result)), (request.IsOverdue, request.RoundTrip));
    }

    [Theory]
    [InlineData(0.9, 0, false, true)]
    [InlineData(1.2, 0.01, false, false)]
    [InlineData(1.2, 1.2, false, true)]
    [InlineData(1.2, 1.2, true, false)]
    [InlineData(2.5, 1.2, false, false)]
    [InlineData(11, 60, false, false)]
    public void Offer_IsTaken_OnlyWithinAboutOneRoundTrip(double age, double measured, bool wasPaused, bool isTaken)
    {
        var call = new AcquireCall { AskedAt = Now, OfferedAt = Ago(age), RoundTrip = TimeSpan.FromSeconds(measured) };

        Assert.Equal(isTaken, Read(call, wasPaused).TakesOffer);
    }

    [Theory]
    [InlineData(0, 1_000_000)]
    [InlineData(2, 2_400_000)]
    [InlineData(60, 10_400_000)]
    public void Offer_IsTaken_UntilTheLastMicrosecondOfItsLifetime(int measured, long lifetime)
    {
        var call = new AcquireCall { AskedAt = Now, RoundTrip = TimeSpan.FromSeconds(measured) };

        Assert.True(Read(call with { OfferedAt = Now - lifetime }, wasPaused: false).TakesOffer);
        Assert.False(Read(call with { OfferedAt = Now - lifetime - 1 }, wasPaused: false).TakesOffer);
    }

    [Theory]
    [InlineData(400_000, false)]
    [InlineData(400_001, true)]
    [InlineData(-400_000, false)]
    [InlineData(-400_001, true)]
    public void Call_FromThePastOrTheFuture_IsOverdueBeyond400Milliseconds(long microseconds, bool isOverdue) =>
        Assert.Equal(isOverdue, Read(new() { AskedAt = Now - microseconds }, wasPaused: false).IsOverdue);

    /// <summary>A server stamps an HTTP request when it reads it, which is after its own pause.</summary>
    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Call_ThatSeemsOnTime_IsOverdueIfProxiedAfterAPause(bool isProxied, bool wasPaused, bool isOverdue)
    {
        AcquireCall call = isProxied ? new() { ProxyAskedAt = Now } : new() { AskedAt = Now };

        Assert.Equal(isOverdue, Read(call, wasPaused).IsOverdue);
    }

    private static long Ago(double seconds) => Now - (long)(seconds * 1e6);

    private static LockRequest Read(AcquireCall call, bool wasPaused)
    {
        Assert.True(GrainMessageMapper.TryRead(call, out var request, out _, new(Now, wasPaused)));
        return request;
    }
}
