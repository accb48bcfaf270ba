using LockActors.TestKit;

namespace LockActors.Engine.Tests.Histories;

/// <summary>Random histories of several activations that record their holders in one store.</summary>
public sealed class OverlappingActivationTests
{
    [Theory]
    [InlineData(false, 1000)]
    [InlineData(true, 200)]
    [Trait(TestLength.Name, TestLength.Medium)]
    public void Holders_OfActivationsThatOverlapCrashAndWriteLate_NeverConflict(bool hasReaders, int seeds)
    {
        var grants = Enumerable.Range(1, TestLength.Of(seeds, 20 * seeds))
            .Sum(seed => new OverlappingActivations(seed, hasReaders).Run());

        Assert.True(grants > 5 * seeds, $"only {grants} grants");
    }
}
