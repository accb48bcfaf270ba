using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using NSubstitute;
using NSubstitute.Extensions;
using Orleans.Configuration;
using Orleans.Messaging;

namespace LockActors.Grains.Tests;

/// <summary>A silo hangs with its connections open. Orleans goes on sending it the calls of the same grains, until the
/// client reads the list of gateways again.</summary>
public sealed class HangingGatewayTests
{
    private readonly ServiceCollection _services = new();

    [Fact]
    public void UseOrleans_ReadsTheGatewaysEveryTwoSeconds()
    {
        _services.AddLockClient().UseOrleans();

        Assert.Equal(TimeSpan.FromSeconds(2), Options<GatewayOptions>().GatewayListRefreshPeriod);
    }

    /// <summary>Orleans avoids a gateway that it could not connect to for <c>MaxStaleness</c>. After that, calls wait
    /// for the next attempt to connect.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void UseOrleans_WithAStaticList_AvoidsADeadGatewayAsLongAsOrleansDoes(bool isOrleansAddedFirst)
    {
        if (!isOrleansAddedFirst)
        {
            _services.AddLockClient().UseOrleans();
        }

        _services.AddOrleansClient(static client => client.UseLocalhostClustering([30000, 30001]));
        if (isOrleansAddedFirst)
        {
            _services.AddLockClient().UseOrleans();
        }

        using var provider = _services.BuildServiceProvider();
        Assert.Equal(
            new GatewayOptions().GatewayListRefreshPeriod,
            provider.GetRequiredService<IGatewayListProvider>().MaxStaleness);
    }

    [Fact]
    public void UseOrleans_WhenMembershipReplacesAStaticList_ReadsTheGatewaysEveryTwoSeconds()
    {
        _services.AddLockClient().UseOrleans();
        _services.AddOrleansClient(static client => client.UseLocalhostClustering());
        _services.AddSingleton(Substitute.For<IGatewayListProvider>());

        Assert.Equal(TimeSpan.FromSeconds(2), Options<GatewayOptions>().GatewayListRefreshPeriod);
    }

    [Fact]
    public async Task UseOrleans_WithMembership_AvoidsAnUnreachableGatewayForAMinuteUnlessTheListChanges()
    {
        var (clock, membership) = (new SimClock(), Substitute.For<IGatewayListProvider>());
        List<Uri> listed = [new("gwy.tcp://127.0.0.1:1/0"), new("gwy.tcp://127.0.0.1:2/0")];
        membership.MaxStaleness.Returns(TimeSpan.FromSeconds(2));
        membership.GetGateways().Returns(_ => listed.ToList());
        _services.AddSingleton<TimeProvider>(clock).AddSingleton(membership).AddLockClient().UseOrleans();
        _services.AddLockClient("second").UseOrleans();
        await using var provider = _services.BuildServiceProvider();
        var gateways = provider.GetRequiredService<GatewayBackoff>();

        Assert.Equal(2, await SecondsAvoidedAfterAsync(0));
        Assert.Equal(20, await SecondsAvoidedAfterAsync(20));
        listed.Reverse();
        Assert.Equal(60, await SecondsAvoidedAfterAsync(600));
        listed.RemoveAt(0);
        Assert.Equal(2, await SecondsAvoidedAfterAsync(2));

        async Task<double> SecondsAvoidedAfterAsync(int seconds)
        {
            clock.Advance(seconds);
            Assert.Equal(listed, await gateways.GetGateways());
            return gateways.MaxStaleness.TotalSeconds;
        }
    }

    [Fact]
    public void UseOrleans_LeavesThePeriodOfTheApplication_EvenIfItIsTheDefault()
    {
        var usual = new GatewayOptions().GatewayListRefreshPeriod;
        _services.Configure<GatewayOptions>(options => options.GatewayListRefreshPeriod = usual);
        _services.AddLockClient().UseOrleans();

        Assert.Equal(usual, Options<GatewayOptions>().GatewayListRefreshPeriod);
    }

    [Fact]
    public void UseOrleans_DoesNotCancelCallsOfTheApplicationThatTimeOut()
    {
        _services.AddLockClient().UseOrleans();

        Assert.False(Options<ClientMessagingOptions>().CancelRequestOnTimeout);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Renew_WhileTheLastOneIsNotAnswered_GoesAnotherWay(bool isGivenUp)
    {
        var (lease, ttl) = (LeaseId.New(), TimeSpan.FromSeconds(30));
        var answer = new TaskCompletionSource<RenewResult>();
        var (direct, other) = (Substitute.For<ILockGrain>(), Substitute.For<ILockRenewalGrain>());
        direct.ReturnsForAll(_ => new ValueTask<RenewResult>(answer.Task));
        other.ReturnsForAll(_ => new ValueTask<RenewResult[]>([new() { Outcome = RenewOutcome.Renewed }]));
        var grains = Substitute.For<IGrainFactory>();
        grains.GetGrain<ILockGrain>("k").Returns(direct);
        grains.GetGrain<ILockRenewalGrain>(Arg.Any<long>()).Returns(other);
        using var service = new OrleansLockService(grains, time: new SimClock());
        _ = service.RenewAsync("k", lease, ttl, new CancellationToken(isGivenUp)).AsTask();

        var again = service.RenewAsync("k", lease, ttl).AsTask();
        answer.SetResult(new() { Outcome = RenewOutcome.Lost });

        Assert.Equal(RenewOutcome.Renewed, (await again.Soon()).Outcome);
        await Poll.UntilAsync(
            async () => (await service.RenewAsync("k", lease, ttl)).Outcome == RenewOutcome.Lost,
            "renewals to go directly again",
            TimeSpan.FromMinutes(1));
    }

    private T Options<T>()
        where T : class
    {
        using var provider = _services.BuildServiceProvider();
        return provider.GetRequiredService<IOptions<T>>().Value;
    }
}
