using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>The locks of a grain end with its activation.</summary>
public sealed class ActivationEndTests(ApplicationSilo plain, RegisteredClientSilo silo)
    : IClassFixture<ApplicationSilo>, IClassFixture<RegisteredClientSilo>
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>No lease ends by itself while a test waits.</summary>
    private static readonly AcquireOptions Lasting = new() { Ttl = 5 * Patience };

    private readonly string _key = $"{Guid.NewGuid()}";

    private IHolderGrain Holder => silo.Grains.GetGrain<IHolderGrain>(_key);

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Semaphore)]
    public async Task Deactivation_WithAHandleOfTheLockGrain_ReleasesItAndFiresItsLostToken(LockMode mode)
    {
        var holder = plain.Grains.GetGrain<IHolderGrain>(_key);
        var options = Lasting with { Mode = mode, Limit = mode == LockMode.Semaphore ? 2 : 0 };
        var handle = await HolderGrain.RunAsync(holder, services => services.GetRequiredService<IGrainFactory>()
            .GetGrain<ILockGrain>(_key).AcquireAsync(options, CancellationToken.None));
        var lost = handle.LostToken;

        await holder.DeactivateAsync();

        await using var next = await plain.Grains.GetGrain<ILockGrain>(_key).AcquireAsync(Patience);
        Assert.False(handle.IsHeld);
        await Poll.UntilAsync(() => lost.IsCancellationRequested, "the lost token", Patience);
    }

    [Fact]
    public async Task Deactivation_WithManyLocksAndASet_ReleasesAllThatAreLeft()
    {
        var keys = Enumerable.Range(0, 12).Select(number => $"{_key}/{number}").ToArray();
        var kept = await InGrainAsync(async locks =>
        {
            List<object> held = [await locks.AcquireAllAsync(keys[..3].Select(LockKey.Parse), Lasting)];
            foreach (var key in keys[3..])
            {
                await (await locks.AcquireAsync(key, Lasting)).DisposeAsync();
                held.Add(await locks.AcquireAsync(key, Lasting));
            }

            return held;
        });

        await Holder.DeactivateAsync();

        await Task.WhenAll(keys.Select(UntilFreeAsync));
        GC.KeepAlive(kept);
    }

    [Fact]
    public async Task Deactivation_WhileTheGrainWaits_ReleasesTheLockWhenItIsGranted()
    {
        var first = await silo.Grains.GetGrain<ILockGrain>(_key).AcquireAsync();
        var waiting = await InGrainAsync(locks =>
            ValueTask.FromResult(locks.AcquireAsync(_key, Lasting with { Wait = Patience }).AsTask()));
        await DeactivateAsync();

        await first.DisposeAsync();

        var late = await waiting.Soon();
        await UntilFreeAsync(_key);
        Assert.False(late.IsHeld);
    }

    [Fact]
    public async Task Deactivation_WithALockThatOutlivesIt_LeavesItHeld()
    {
        await using var handle = await InGrainAsync(
            locks => locks.AcquireAsync(_key, Lasting with { OutlivesActivation = true }));

        await DeactivateAsync();

        Assert.True(await handle.ReleaseAsync());
    }

    [Fact]
    public async Task Deactivation_WhileWorkRunsUnderALock_LeavesItHeldUntilTheWorkEnds()
    {
        var begun = new TaskCompletionSource<ILockHandle>();
        var gate = new TaskCompletionSource();
        var run = await InGrainAsync(locks => ValueTask.FromResult(locks.RunAsync(
            _key,
            (handle, _) =>
            {
                begun.SetResult(handle);
                return gate.Task;
            },
            Lasting)));
        var held = await begun.Task.Soon();

        await DeactivateAsync();

        Assert.True(held.IsHeld);
        gate.SetResult();
        await run.Soon();
        await UntilFreeAsync(_key);
    }

    [Fact]
    public async Task Deactivation_OfALeader_EndsItsWorkAndThenReleasesItsLock()
    {
        var heldWhenLost = new TaskCompletionSource<bool>();
        ILockHandle? term = null;
        await using var election = await InGrainAsync(async locks => await locks.ElectLeaderAsync(
            _key,
            gained: (handle, over) =>
            {
                term = handle;
                return new TaskCompletionSource().Task.WaitAsync(over);
            },
            lost: () => Task.FromResult(heldWhenLost.TrySetResult(term!.IsHeld)),
            new ElectionOptions { Acquire = Lasting }));
        await Poll.UntilAsync(() => term is not null, "the leader's work", Patience);

        await Holder.DeactivateAsync();

        Assert.True(await heldWhenLost.Task.Soon());
        await UntilFreeAsync(_key);
    }

    [Fact]
    public async Task Acquire_InASiloButOutsideAGrain_BelongsToTheProcess()
    {
        await using var handle = await silo.Services.GetRequiredService<ILockClient>().AcquireAsync(_key, Lasting);

        var view = await silo.Grains.GetGrain<ILockGrain>(_key).DescribeAsync();

        Assert.True(handle.IsHeld);
        Assert.Contains($"/{Environment.ProcessId}-", view!.Holder!.Name, StringComparison.Ordinal);
    }

    private Task<T> InGrainAsync<T>(Func<ILockClient, ValueTask<T>> work) =>
        HolderGrain.RunAsync(Holder, services => work(services.GetRequiredService<ILockClient>()));

    /// <summary>Returns once the locks of the activation have been dealt with: the last that it took is free.</summary>
    private async Task DeactivateAsync()
    {
        var last = await InGrainAsync(locks => locks.AcquireAsync($"{_key}/last", Lasting));
        await Holder.DeactivateAsync();
        await UntilFreeAsync(last.Key.Value);
    }

    private Task UntilFreeAsync(string key) => Poll.UntilAsync(
        async () => (await silo.Grains.GetGrain<ILockGrain>(key).DescribeAsync())!.State == LockState.Free,
        $"'{key}' to be free",
        Patience);
}
