namespace LockActors.Engine.Tests;

/// <summary>An option of one lock mode is rejected in another, with its valid range.</summary>
public class ModeValidationTests
{
    [Theory]
    [InlineData(LockMode.Exclusive, 3, 1, "limit", "for mode semaphore")]
    [InlineData(LockMode.Shared, 0, 2, "permits", "for mode semaphore")]
    [InlineData(LockMode.Semaphore, 0, 1, "limit", "1 to 10000")]
    [InlineData(LockMode.Semaphore, 10_001, 1, "limit", "1 to 10000")]
    [InlineData(LockMode.Semaphore, 3, 4, "permits", "1 to limit (3)")]
    [InlineData(LockMode.Semaphore, 1000, 101, "permits", "at most 100")]
    [InlineData((LockMode)9, 0, 1, "mode", "exclusive, shared, upgradeable, semaphore")]
    public void Request_OfAModeThatItDoesNotFit_IsRefused(
        LockMode mode, int limit, int permits, string field, string names)
    {
        var request = new LockRequest { Id = RequestId.New(), Mode = mode, Limit = limit, Permits = permits };

        var violation = LockLimits.Default.Check("k", request);

        Assert.Equal(field, violation?.Field);
        Assert.Contains(names, violation!.Message, StringComparison.Ordinal);
    }
}
