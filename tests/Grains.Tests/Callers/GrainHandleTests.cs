using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>Handles from a lock grain, for an application that has registered nothing but Orleans.</summary>
public sealed class GrainHandleTests(ApplicationSilo silo) : IClassFixture<ApplicationSilo>
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Acquire_ByClientsAndGrains_ExcludesAllOthersUntilTheHandleIsDisposed()
    {
        var grain = silo.Grains.GetGrain<ILockGrain>("shared");
        var first = await grain.AcquireAsync();
        var inGrain = silo.NewCaller().AcquireAsync("shared", Patience);
        await Poll.UntilAsync(async () => (await grain.DescribeAsync())!.WaiterCount == 1, "a waiter", Patience);
        Assert.Null(await grain.TryAcquireAsync());

        await first.DisposeAsync();

        var second = await inGrain;
        await using var third = await grain.TryAcquireAsync(Patience);
        Assert.True(first.FencingToken < second && second < third!.FencingToken);
    }

    [Fact]
    public async Task Acquire_WithOptions_AppliesThem()
    {
        var grain = silo.Grains.GetGrain<ILockGrain>("read");
        var shared = new AcquireOptions { Mode = LockMode.Shared };

        await using var first = await grain.AcquireAsync(new() { Mode = LockMode.Shared }, CancellationToken.None);
        await using var second = await grain.TryAcquireAsync(shared);

        Assert.Equal((LockMode.Shared, LockMode.Shared), (first.Mode, second?.Mode));
    }

    [Fact]
    public async Task Acquire_ThatIsCancelled_LeavesTheQueue()
    {
        var grain = silo.Grains.GetGrain<ILockGrain>("cancelled");
        var held = await grain.AcquireAsync(new AcquireCall { Ttl = Patience });
        using var cancellation = new CancellationTokenSource();
        var waiting = grain.AcquireAsync(cancellation.Token).AsTask();
        await Poll.UntilAsync(async () => (await grain.DescribeAsync())!.WaiterCount == 1, "a waiter", Patience);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await Poll.UntilAsync(async () => (await grain.DescribeAsync())!.WaiterCount == 0, "no waiter", Patience);
        Assert.Equal(held.Grant!.Token, (await grain.DescribeAsync())!.Holder!.Token);
    }

    [Fact]
    public async Task Acquire_OnAnythingButAGrainReference_SaysWhatToPass()
    {
        var error = await Assert.ThrowsAsync<ArgumentException>(
            async () => await Substitute.For<ILockGrain>().AcquireAsync());

        Assert.Contains("GetGrain", error.Message, StringComparison.Ordinal);
    }

    /// <summary>A client with another transport would take a lock that is not the grain's.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Acquire_BesideARegisteredClient_HasItsOptionsAndReachesTheGrain(bool usesOrleans)
    {
        var builder = PatientCluster.Builder(1).AddSiloBuilderConfigurator<Silo>();
        builder.Properties[nameof(usesOrleans)] = $"{usesOrleans}";
        await using var cluster = builder.AddClientBuilderConfigurator<Client>().Build();
        await cluster.DeployAsync();
        var grain = cluster.Client.GetGrain<ILockGrain>("named");

        await using (await grain.AcquireAsync())
        {
            Assert.Equal("billing", (await grain.DescribeAsync())!.Holder?.Name);
        }

        await cluster.StopAllSilosAsync();
    }

    private sealed class Silo : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder) => siloBuilder.AddLockGrains();
    }

    private sealed class Client : IClientBuilderConfigurator
    {
        public void Configure(IConfiguration configuration, IClientBuilder clientBuilder)
        {
            var locks = clientBuilder.Services.AddLockClient(
                static options => options.Holder = HolderName.Parse("billing"));
            _ = configuration["usesOrleans"] == bool.TrueString ? locks.UseOrleans() : locks.UseLocal();
        }
    }
}
