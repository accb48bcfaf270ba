using LockActors.Contracts;

namespace LockActors.Grains.Tests;

/// <summary>Calls as clients of other releases make them.</summary>
public sealed class FirstReleaseTests(OneSilo silo) : IClassFixture<OneSilo>
{
    private readonly string _key = $"first/{Guid.NewGuid():N}";

    private ILockGrain Grain => silo.Grains.GetGrain<ILockGrain>(_key);

    /// <summary>Both earlier releases send the name where this one sends what is re-entrant.</summary>
    [Fact]
    public async Task Acquire_WithANameInTheFormerField_ShowsItAndDoesNotReenter()
    {
        var first = await Grain.AcquireAsync(new AcquireCall { ReentrantOwner = "me" });
        var second = await Grain.AcquireAsync(new AcquireCall { ReentrantOwner = "me" });

        Assert.Equal((LockOutcome.Granted, LockOutcome.Busy), (first.Outcome, second.Outcome));
        Assert.Equal("me", (await Grain.DescribeAsync())!.Holder!.Name);
    }

    [Fact]
    public async Task Acquire_WithAScope_ReentersAndShowsNoneOfIt()
    {
        var scope = ReentrancyScope.New();
        var call = new AcquireCall { Scope = scope.ToBits(), ReentrantOwner = "scope of an older silo" };

        var first = await Grain.AcquireAsync(call);
        var second = await Grain.AcquireAsync(call with { RequestId = Guid.NewGuid() });

        Assert.Equal(first.Grant!.Token, second.Grant!.Token);
        var holder = (await Grain.DescribeAsync())!.Holder!;
        Assert.Equal(2, holder.HoldCount);
        Assert.StartsWith("request ", holder.Name, StringComparison.Ordinal);
    }
}
