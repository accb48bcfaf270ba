using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>After failed extensions, the fencing counter shows that another activation has served the lease only if
/// none of them can have left that value. A semaphore's extensions propose the wall clock, so theirs lie far apart.
/// </summary>
public sealed class FailedExtensionFenceTests
{
    private const int Known = 100;

    [Theory]
    [InlineData(Known, false)]
    [InlineData(Known + 1, true)]
    [InlineData(1_000, false)]
    [InlineData(1_016, false)]
    [InlineData(1_017, true)]
    [InlineData(1_999, true)]
    [InlineData(2_016, false)]
    [InlineData(2_017, true)]
    public void Counter_BetweenTheValuesOfFailedExtensions_WasRaisedElsewhere(long counter, bool expected) =>
        Assert.Equal(expected, AfterFailures(1_000, 2_000).IsRaisedElsewhere(new(counter)));

    /// <summary>The second extension adds its tokens to those of the first.</summary>
    [Theory]
    [InlineData(1_032, false)]
    [InlineData(1_033, true)]
    public void Counter_ThatOverlappingExtensionsMayHaveLeft_ProvesNothing(long counter, bool expected) =>
        Assert.Equal(expected, AfterFailures(1_000, 1_005, 2_000).IsRaisedElsewhere(new(counter)));

    [Fact]
    public void Counter_OfAnyOfVeryManyFailedExtensions_ProvesNothing()
    {
        long[] proposed = [.. Enumerable.Range(1, 500).Select(static each => 1_000L * each)];

        var lease = AfterFailures(proposed);

        Assert.DoesNotContain(proposed, each => lease.IsRaisedElsewhere(new(each + 16)));
        Assert.True(lease.IsRaisedElsewhere(new(1_500)));
    }

    private static Lease AfterFailures(params long[] proposed)
    {
        var grant = new StoreEffect { Lease = Some.Lease(1).NewGroup(1, true), Token = new(Known), TokenBlock = 1 };
        var lease = new Lease(grant, isPrivate: false, default, default);
        foreach (var fence in proposed)
        {
            lease.OnMayBeExtended(lease.Verification() with { Fence = new(fence), MoreTokens = 16 });
        }

        return lease;
    }
}
