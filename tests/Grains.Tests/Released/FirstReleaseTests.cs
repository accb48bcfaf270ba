using LockActors.Client.Orleans;
using LockActors.Contracts;
using Microsoft.Extensions.DependencyInjection;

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

    /// <summary>Orleans runs no initializer, so a field that the sender does not know arrives as 0.</summary>
    [Fact]
    public async Task Acquire_WithoutTheFieldForPermits_IsGranted() =>
        Assert.Equal(LockOutcome.Granted, (await Grain.AcquireAsync(new AcquireCall { Permits = 0 })).Outcome);

    [Fact]
    [Obsolete("It calls members of the first release.")]
    public async Task Reclaim_AtTheGrainOrTheService_RenewsForTheGivenTtl()
    {
        using var service = new OrleansLockService(silo.Grains);
        var (lease, ttl) = ((await Grain.AcquireAsync(new AcquireCall())).Grant!.LeaseId, TimeSpan.FromMinutes(2));
        var call = new ClaimCall { LeaseId = lease, Token = 1, RequestId = Guid.NewGuid(), Ttl = ttl };
        var claim = new LeaseClaim { LeaseId = LeaseId.FromBits(lease), Token = new(1), Request = RequestId.New() };

        Assert.Equal(ttl, (await Grain.ReclaimAsync(call)).ValidFor);
        Assert.Equal(2 * ttl, (await service.ReclaimAsync(_key, claim, 2 * ttl)).ValidFor);
        Assert.Equal(RenewOutcome.Lost, (await Grain.ReclaimAsync(call with { LeaseId = Guid.NewGuid() })).Outcome);
    }

    [Fact]
    public async Task List_ByTheFormerMethod_AppliesItsPrefixItsStartAndItsLimit()
    {
        foreach (var key in new[] { $"{_key}/1", $"{_key}/2", $"{_key}/3", $"{_key}x" })
        {
            await silo.Grains.GetGrain<ILockGrain>(key).AcquireAsync(new AcquireCall());
        }

        var address = silo.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        var index = silo.Grains.GetGrain<ILockIndexGrain>(address.ToParsableString());

        var first = (await index.ListAsync($"{_key}/", "", 2))!;
        var second = (await index.ListAsync($"{_key}/", first.Locks[^1].Key, 2))!;

        Assert.Equal((2, true), (first.Locks.Length, first.HasMore));
        Assert.Equal(($"{_key}/3", false), (Assert.Single(second.Locks).Key, second.HasMore));
    }
}
