using LockActors.Actors;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>A silo has more free keys than keep their grains. If a grain is deactivated while a call is on its way to
/// it, Orleans forwards that call, and fails it after the second time.</summary>
public sealed class DisplacedGrainTests : IAsyncLifetime
{
    private const string Key = "k";

    private readonly SimClock _clock = new();
    private InProcessTestCluster _cluster = null!;

    private ActorTable Table => _cluster.GetSiloServiceProvider().GetRequiredService<LockGrainServices>().Table;

    private ILockGrain Grain => _cluster.Client.GetGrain<ILockGrain>(Key);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Grain_ThatHasLoadedItsKeyBeforeItsFirstCall_StaysForASecond(bool wasUsedBefore)
    {
        await StartAsync(new SharedLeaseStore(_clock));
        if (wasUsedBefore)
        {
            await Table.Get(Key).CancelAsync(RequestId.New());
            _clock.Advance(0.5);
            await UseOtherKeysAsync("before");
            Assert.Null(Table.Find(Key));
        }

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => Grain.AcquireAsync(new()).AsTask());

        await AssertStaysForASecondAsync();
    }

    [Fact]
    public async Task Grain_OfAFreeKeyThatIsOnlyRead_StaysForASecond()
    {
        await StartAsync(new StalledStore(_clock));

        await Grain.DescribeAsync();

        await AssertStaysForASecondAsync();
    }

    /// <summary>Starts a silo whose filter keeps every acquire from reaching its activated grain.</summary>
    private async Task StartAsync(ILeaseStore store)
    {
        _cluster = PatientCluster.InProcessBuilder(1).ConfigureSilo((_, silo) =>
        {
            silo.Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, _clock);
            silo.AddLockGrains(options => (options.Store, options.MaxRecurringKeys) = (store, 0));
            silo.AddIncomingGrainCallFilter(static call => call.MethodName == nameof(ILockGrain.AcquireAsync)
                ? throw new UnauthorizedAccessException()
                : call.Invoke());
        }).Build();
        await _cluster.DeployAsync();
    }

    private async Task AssertStaysForASecondAsync()
    {
        await UseOtherKeysAsync("meanwhile");
        Assert.NotNull(Table.Find(Key));

        _clock.Advance(1.1);
        await UseOtherKeysAsync("later");
        Assert.Null(Table.Find(Key));
    }

    private async Task UseOtherKeysAsync(string prefix)
    {
        for (var i = 0; i < 2 * IdleActorEvictor.Capacity; i++)
        {
            await Table.Get($"{prefix}/{i}").CancelAsync(RequestId.New());
        }
    }
}
