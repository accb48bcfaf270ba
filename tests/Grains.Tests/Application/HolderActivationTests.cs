using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Grains.Tests;

/// <summary>What becomes of a grain's lock when its activation ends, and what is logged about it.</summary>
public sealed class HolderActivationTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = ApplicationCluster.Patience;
    private static readonly AcquireOptions Lasting = new() { Ttl = TimeSpan.FromMinutes(9) };

    private ApplicationCluster _cluster = null!;

    private IHolderGrain Holder => _cluster.Client.GetGrain<IHolderGrain>("ann");

    public async Task InitializeAsync() => _cluster = await ApplicationCluster.StartAsync(
        [true], static silo => silo.Services.AddLockClient().UseOrleans());

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(LossPolicy.Cancel)]
    [InlineData(LossPolicy.Continue)]
    public async Task Deactivation_WithAHeldLock_WarnsWithTheKeyTheGrainTheReasonAndTheRemedies(LossPolicy policy)
    {
        var handle = await InGrainAsync(grain => grain.AcquireAsync(Lasting with { LossPolicy = policy }));

        await Holder.DeactivateAsync();

        var warning = await WarningAsync();
        Assert.StartsWith(
            "Lock k was still held when the activation of grain holder/ann ended (ApplicationRequested: ", warning);
        Assert.Contains("SaveAsync", warning, StringComparison.Ordinal);
        Assert.Contains("OutlivesActivation", warning, StringComparison.Ordinal);
        Assert.Contains("DirectoryFailure", warning, StringComparison.Ordinal);
        Assert.False(handle.IsHeld);
    }

    [Fact]
    public async Task Deactivation_OfALeader_Warns()
    {
        var leads = new TaskCompletionSource();
        await using var election = await HolderGrain.RunAsync(
            Holder,
            services => services.GetRequiredService<ILockClient>()
                .ElectLeaderAsync("k", (_, _) => Task.FromResult(leads.TrySetResult())));
        await leads.Task.Soon();

        await Holder.DeactivateAsync();

        Assert.StartsWith("Lock k was still held", await WarningAsync());
    }

    [Fact]
    public async Task Deactivations_WithASavedLock_KeepItHeldWithoutAWarning()
    {
        var handle = await InGrainAsync(static grain => grain.AcquireAsync(Lasting));
        var saved = await handle.SaveAsync();
        for (var activation = 0; activation < 3; activation++)
        {
            var lost = handle.LostToken;
            await Holder.DeactivateAsync();
            await Poll.UntilAsync(() => lost.IsCancellationRequested && !handle.IsHeld, "the old handle", Patience);
            await handle.DisposeAsync();

            handle = (await InGrainAsync(grain => grain.TryResumeAsync(saved)))!;

            Assert.Equal(saved.FencingToken, handle.FencingToken);
        }

        Assert.True(await handle.ReleaseAsync());
        Assert.Empty(_cluster.Warnings.All);
    }

    [Fact]
    public async Task Resume_AtTheGrainOfAnotherKey_IsRefused()
    {
        await using var handle = await InGrainAsync(static grain => grain.AcquireAsync(Lasting));
        var saved = await handle.SaveAsync();

        await Assert.ThrowsAsync<ArgumentException>(
            "saved", async () => await _cluster.Client.GetGrain<ILockGrain>("other").TryResumeAsync(saved));
    }

    [Fact]
    public async Task Resume_ByTheSameGrain_KeepsMaxHoldAndManualRenewal()
    {
        var options = Lasting with { MaxHold = TimeSpan.FromSeconds(6), Renewal = Renewal.Manual };
        var saved = await (await InGrainAsync(grain => grain.AcquireAsync(options))).SaveAsync();
        await Holder.DeactivateAsync();

        await using var handle = await InGrainAsync(grain => grain.TryResumeAsync(saved));

        Assert.Equal(options, AcquireOptions.From(await handle!.SaveAsync()));
    }

    [Fact]
    public async Task Resume_ByAnotherGrain_ShowsThatGrainAsTheHolder()
    {
        var saved = await (await InGrainAsync(static grain => grain.AcquireAsync(Lasting))).DetachAsync();

        await using var handle = await InGrainAsync(grain => grain.TryResumeAsync(saved), "bob");

        Assert.Equal("holder/bob", (await _cluster.Client.GetGrain<ILockGrain>("k").DescribeAsync())!.Holder!.Name);
    }

    [Fact]
    public async Task Deactivation_WithALockOfAnotherCluster_LeavesItHeld()
    {
        await using var other = await ApplicationCluster.StartAsync([true]);
        var foreign = await InGrainAsync(_ => other.Client.GetGrain<ILockGrain>("k").AcquireAsync(Lasting));
        await using var own = await InGrainAsync(static grain => grain.AcquireAsync(Lasting));

        await Holder.DeactivateAsync();

        await WarningAsync();
        Assert.NotEqual("holder/ann", (await other.Client.GetGrain<ILockGrain>("k").DescribeAsync())!.Holder!.Name);
        Assert.True(await foreign.ReleaseAsync());
    }

    private Task<T> InGrainAsync<T>(Func<ILockGrain, ValueTask<T>> work, string holder = "ann") => HolderGrain.RunAsync(
        _cluster.Client.GetGrain<IHolderGrain>(holder),
        services => work(services.GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>("k")));

    private async Task<string> WarningAsync()
    {
        await Poll.UntilAsync(() => !_cluster.Warnings.All.IsEmpty, "a warning", Patience);
        return Assert.Single(_cluster.Warnings.All);
    }
}
