namespace LockActors.Engine.Tests;

/// <summary>How far fencing tokens may be from the wall clock, in microseconds.</summary>
public sealed class TokenTimeTests
{
    private const long Year = 365 * TimeSpan.MicrosecondsPerDay;

    private static readonly Moment Now = new(TimeSpan.FromSeconds(1000), 50 * Year);

    [Theory]
    [InlineData(-1, 0)]
    [InlineData(1, 1)]
    [InlineData(Year - 1, Year - 1)]
    [InlineData(Year, 0)]
    public void Token_HasAnAge_OnlyWithinAYearBeforeTheClock(long behind, long age) => Assert.Equal(
        TimeSpan.FromMicroseconds(age), FencingTokenSource.AgeOf(new(Now.UnixMicroseconds - behind), Now));

    /// <summary>Only a cached lease or another clock takes the counter beyond the first limit.</summary>
    [Theory]
    [InlineData(999, 1)]
    [InlineData(1_000, 0)]
    [InlineData(1_001, 64_535)]
    [InlineData(65_535, 1)]
    [InlineData(65_536, 0)]
    public void Counter_EachTimeThatItIsAheadOfTheClock_HasRoomUpToItsLimit(long ahead, int room)
    {
        var tokens = default(FencingTokenSource);
        foreach (var now in new[] { Now, Now with { UnixMicroseconds = Now.UnixMicroseconds + 1_000_000 } })
        {
            tokens.RaiseTo(now.UnixMicroseconds + ahead);

            Assert.Equal(room, tokens.Room(now));
        }
    }
}
