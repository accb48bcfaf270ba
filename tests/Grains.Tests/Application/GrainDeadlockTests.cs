using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>Which deadlocks of grains are detected. In each case a client holds <c>b</c> and waits for <c>a</c>, and a
/// grain then asks for <c>b</c>.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class GrainDeadlockTests(ApplicationSilo silo) : IClassFixture<ApplicationSilo>
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly AcquireOptions Detecting = new() { DetectDeadlocks = true, Wait = Patience };

    /// <summary>Detection would take about a second.</summary>
    private static readonly AcquireOptions Briefly = Detecting with { Wait = TimeSpan.FromSeconds(2) };

    private readonly string _id = $"{Guid.NewGuid():N}";

    [Fact]
    public async Task Cycle_ThroughALockOfTheSameGrainCall_IsDetected()
    {
        var rival = Task.CompletedTask;

        await Assert.ThrowsAsync<LockDeadlockException>(() => InGrainAsync("one", async grains =>
        {
            await using var a = await Lock(grains, "a").AcquireAsync(Detecting);
            rival = await StartRivalAsync();
            return await Lock(grains, "b").AcquireAsync(Detecting);
        }));

        await rival.Soon();
    }

    [Fact]
    public async Task Cycle_ThroughALockOfAnEarlierGrainCall_EndsInATimeout()
    {
        var a = await InGrainAsync("one", grains => Lock(grains, "a").AcquireAsync(Detecting));
        var rival = await StartRivalAsync();

        await Assert.ThrowsAsync<LockTimeoutException>(
            () => InGrainAsync("one", grains => Lock(grains, "b").AcquireAsync(Briefly)));

        await a.DisposeAsync();
        await rival.Soon();
    }

    [Fact]
    public async Task Cycle_ThroughACalledGrain_EndsInATimeout()
    {
        var rival = Task.CompletedTask;

        await Assert.ThrowsAsync<LockTimeoutException>(() => InGrainAsync("one", async grains =>
        {
            await using var a = await Lock(grains, "a").AcquireAsync(Detecting);
            rival = await StartRivalAsync();
            return await HolderGrain.RunAsync(
                grains.GetGrain<IHolderGrain>($"{_id}/called"), _ => Lock(grains, "b").AcquireAsync(Briefly));
        }));

        await rival.Soon();
    }

    /// <summary>The grain that resumes the lock may release it, so this is no deadlock.</summary>
    [Fact]
    public async Task Cycle_ThroughASavedLock_IsNotReportedAsADeadlock()
    {
        var rival = Task.CompletedTask;

        await Assert.ThrowsAsync<LockTimeoutException>(() => InGrainAsync("one", async grains =>
        {
            await using var a = await Lock(grains, "a").AcquireAsync(Detecting);
            await a.SaveAsync();
            rival = await StartRivalAsync();
            return await Lock(grains, "b").AcquireAsync(Briefly);
        }));

        await rival.Soon();
    }

    private ILockGrain Lock(IGrainFactory grains, string name) => grains.GetGrain<ILockGrain>($"{_id}/{name}");

    private Task<ILockHandle> InGrainAsync(string name, Func<IGrainFactory, ValueTask<ILockHandle>> work) =>
        HolderGrain.RunAsync(
            silo.Grains.GetGrain<IHolderGrain>($"{_id}/{name}"),
            services => work(services.GetRequiredService<IGrainFactory>()));

    /// <summary>Starts a flow that knows nothing of its starter's locks, and returns it once it waits.</summary>
    private async Task<Task> StartRivalAsync()
    {
        var rival = BackgroundWork.Detach(() => Task.Run(async () =>
        {
            await using var b = await Lock(silo.Grains, "b").AcquireAsync(Detecting);
            await using var a = await Lock(silo.Grains, "a").AcquireAsync(Detecting);
        }));
        await Task.Run(() => Poll.UntilAsync(
            async () => (await Lock(silo.Grains, "a").DescribeAsync())!.WaiterCount == 1, "the rival", Patience));
        return rival;
    }
}
