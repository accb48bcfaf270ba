using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.Placement;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>What <c>AddLockGrains()</c> promises on the builder of either kind of test cluster.</summary>
public abstract class TestClusterSuite
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly AcquireOptions Lasting = new() { Ttl = TimeSpan.FromMinutes(5), Wait = Patience };

    [Fact]
    public async Task Deploy_WithTwoSilos_ServesLocksWithoutAWarning()
    {
        await using var cluster = await DeployAsync(silos: 2);
        Assert.Empty(cluster.Silos.SelectMany(static silo => silo.GetRequiredService<LogLines>().All));

        await using var handle = await Lock(cluster.Client, "orders/42").AcquireAsync(Lasting, default);

        Assert.Equal(2, cluster.Silos.Count);
        foreach (var silo in cluster.Silos)
        {
            var rival = Lock(silo.GetRequiredService<IGrainFactory>(), "orders/42");
            Assert.Equal(LockOutcome.Busy, (await rival.AcquireAsync(new AcquireCall())).Outcome);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Lock_WhenItsSiloWasAddedLaterAndEnds_StaysHeld(bool isKilled)
    {
        await using var cluster = await DeployAsync(silos: 1);
        var added = await cluster.AddSiloAsync();
        await using var handle = await HoldOnAsync(cluster.Client, added.SiloAddress);

        await cluster.EndSiloAsync(added, isKilled);

        var rival = Lock(cluster.Silos[0].GetRequiredService<IGrainFactory>(), handle.Key.Value);
        await UntilAnsweredAsync(async () => Assert.Null(await rival.TryAcquireAsync()));
        await UntilAnsweredAsync(() => handle.RenewAsync().AsTask());
        await handle.DisposeAsync();
        await using var next = await rival.AcquireAsync(Lasting, default);
        Assert.True(next.FencingToken > handle.FencingToken);
    }

    [Fact]
    [Trait(TestLength.Name, TestLength.Medium)]
    public async Task Acquire_WhenAnotherClusterHoldsTheKey_IsGranted()
    {
        await using var one = await DeployAsync(silos: 1);
        await using var other = await DeployAsync(silos: 1);
        await using var handle = await Lock(one.Client, "orders/42").AcquireAsync(Lasting, default);

        var answer = await Lock(other.Client, "orders/42").AcquireAsync(new AcquireCall());

        Assert.Equal(LockOutcome.Granted, answer.Outcome);
    }

    [Fact]
    public async Task AddLockGrains_WhenCalledTwice_AppliesBothOptionsInOrder()
    {
        await using var cluster = await DeployAsync(
            silos: 1,
            static options => options.Limits = options.Limits with { MaxWaiters = 7, MaxHolds = 8 },
            static options => options.Limits = options.Limits with { MaxWaiters = 9 });

        var limits = cluster.Silos[0].GetRequiredService<IOptions<LockGrainOptions>>().Value.Limits;

        Assert.Equal((9, 8), (limits.MaxWaiters, limits.MaxHolds));
    }

    /// <summary>Deploys a cluster whose builder got one call of <c>AddLockGrains</c> for each element, and then
    /// <see cref="ConfigureApplication"/>.</summary>
    protected abstract Task<Deployed> BuildAndDeployAsync(short silos, IEnumerable<Action<LockGrainOptions>?> calls);

    /// <summary>Adds lock grains as an application's own setup does, and keeps the warnings of LockActors.</summary>
    protected static void ConfigureApplication(ISiloBuilder silo)
    {
        var warnings = new LogLines(LogLevel.Warning);
        silo.AddLockGrains().ConfigureLogging(logging => logging.AddProvider(warnings).AddFilter<LogLines>(
            static (category, _) => category?.StartsWith("LockActors", StringComparison.Ordinal) == true));
        silo.Services.AddSingleton(warnings).AddHostedService<GrainDirectoryCleanup>();
    }

    private Task<Deployed> DeployAsync(short silos, params Action<LockGrainOptions>?[] calls) =>
        BuildAndDeployAsync(silos, calls.DefaultIfEmpty());

    private static ILockGrain Lock(IGrainFactory grains, string key) => grains.GetGrain<ILockGrain>(key);

    private static async Task<ILockHandle> HoldOnAsync(IGrainFactory grains, SiloAddress silo)
    {
        ILockHandle? held = null;
        await Poll.UntilAsync(
            async () =>
            {
                var grain = Lock(grains, $"{Guid.NewGuid():N}");
                RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
                held = await grain.AcquireAsync(Lasting, default);
                RequestContext.Clear();
                if (silo.Equals(await grains.GetGrain<IManagementGrain>(0).GetActivationAddress(grain)))
                {
                    return true;
                }

                await held.DisposeAsync();
                return false;
            },
            "a lock on the added silo",
            Patience);
        return held!;
    }

    /// <summary>A call may still be routed to the silo that has just ended.</summary>
    private static Task UntilAnsweredAsync(Func<Task> call) => Poll.UntilAsync(
        async () =>
        {
            try
            {
                await call();
                return true;
            }
            catch (LockUnavailableException)
            {
                return false;
            }
        },
        "an answer",
        Patience);

    /// <summary>A cluster of either kind, with the services of the silos that it started with.</summary>
    protected sealed record Deployed(
        IAsyncDisposable Cluster,
        IGrainFactory Client,
        IReadOnlyList<IServiceProvider> Silos,
        Func<Task<SiloHandle>> AddSiloAsync,
        Func<SiloHandle, bool, Task> EndSiloAsync) : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => Cluster.DisposeAsync();
    }
}
