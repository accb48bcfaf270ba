namespace LockActors.Redis.Tests;

public sealed class TimeoutAllowanceTests
{
    [Theory]
    [InlineData(1, false, 1, 0)]
    [InlineData(100, false, 100, 450)]
    [InlineData(0, true, 0, 50)]
    [InlineData(1000, true, 2000, 1000)]
    [InlineData(1000, true, 2999, 1)]
    [InlineData(1000, true, 3000, 0)]
    public void Call_WhoseTimeoutHasPassed_GetsBoundedTimeOnlyUnderLoad(
        int lagMs, bool isBacklogged, int overdueMs, int moreMs) => Assert.Equal(
        TimeSpan.FromMilliseconds(moreMs),
        TimeoutAllowance.For(
            TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(lagMs), isBacklogged,
            TimeSpan.FromMilliseconds(overdueMs)));
}
