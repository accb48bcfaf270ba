using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static LockActors.Grains.Tests.Shutdown.ShutdownCluster;

namespace LockActors.Grains.Tests.Shutdown;

/// <summary>The last silo stops while its grains acquire.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class LastSiloWaiterTests
{
    private readonly ShutdownCluster _cluster = new();

    [Fact]
    public async Task Stop_WhileGrainsWait_FailsThemWithTheCause()
    {
        using var host = await _cluster.StartAsync(Role.LastSilo, Order.HolderStopsFirst, static _ => { });
        await using var held = await host.Services.GetRequiredService<ILockClient>().AcquireAsync("k");

        // More than a silo lets wait at the lock grain.
        var waiters = await Task.WhenAll(Enumerable.Range(0, 40).Select(number => BeginAcquireAsync(host, number)));

        await AssertStopFailsAsync(host, waiters);
    }

    [Fact]
    public async Task Stop_WhileAGrainConfirmsItsGrant_FailsItAndFreesTheLock()
    {
        var filter = new ConfirmationRejecter();
        using var host = await _cluster.StartAsync(
            Role.LastSilo, Order.HolderStopsFirst, services => services.AddSingleton<IOutgoingGrainCallFilter>(filter));
        var waiter = await BeginAcquireAsync(host, 0);
        await filter.Rejected.Task.Soon();

        await AssertStopFailsAsync(host, waiter);

        await _cluster.UntilFreeAsync("k");
    }

    [Fact]
    public async Task Acquire_InOnDeactivate_FailsWithTheCause()
    {
        var acquire = new TaskCompletionSource<Task>();
        using var host = await _cluster.StartAsync(Role.LastSilo, Order.HolderStopsFirst, services => services
            .AddSingleton(provider => new HolderGrain.Deactivation(() =>
            {
                acquire.SetResult(provider.GetRequiredService<ILockClient>().AcquireAsync("k").AsTask());
                return acquire.Task.Unwrap();
            })));
        await HolderGrain.RunAsync(
            host.Services.GetRequiredService<IGrainFactory>().GetGrain<IHolderGrain>("idle"), ValueTask.FromResult);

        await AssertStopFailsAsync(host, acquire.Task.Unwrap());
    }

    /// <summary>Starts an acquire in a grain, whose call stays open until it has ended.</summary>
    private static Task<Task> BeginAcquireAsync(IHost host, int number)
    {
        var begun = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        var grain = host.Services.GetRequiredService<IGrainFactory>().GetGrain<IHolderGrain>($"{number}");
        _ = HolderGrain.RunAsync(grain, async services =>
        {
            using var never = new CancellationTokenSource();
            var acquire = services.GetRequiredService<ILockClient>().AcquireAsync("k", null, never.Token).AsTask();
            begun.SetResult(acquire);
            return await acquire;
        }).Observed();
        return begun.Task;
    }

    private static async Task AssertStopFailsAsync(IHost host, params Task[] acquires)
    {
        await host.StopAsync().Soon();
        foreach (var acquire in acquires)
        {
            var error = await Assert.ThrowsAsync<LockUnavailableException>(() => acquire.Soon());
            Assert.Contains("this silo is stopping", error.Message);
        }
    }

    /// <summary>Makes every grant provisional, and fails its confirmation.</summary>
    private sealed class ConfirmationRejecter : IOutgoingGrainCallFilter
    {
        public TaskCompletionSource Rejected { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task Invoke(IOutgoingGrainCallContext context)
        {
            if (context.MethodName == nameof(ILockGrain.ConfirmAsync))
            {
                Rejected.TrySetResult();
                throw new OrleansException("The confirmation is lost.");
            }

            await context.Invoke();
            if (context.Result is AcquireResult { Grant: { } grant } result)
            {
                context.Result = result with { Grant = grant with { Confirmed = false } };
            }
        }
    }
}
