using LockActors.Client;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;

namespace LockActors.Grains.Tests;

/// <summary>A test controls only the clock of a silo's grains.</summary>
public sealed class GrainClockTests
{
    private static readonly AcquireOptions Long = new() { Ttl = TimeSpan.FromMinutes(9) };

    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Advance_BeyondTheTtl_FiresTheLostToken(bool hasLockClient)
    {
        await using var cluster = await StartAsync(hasLockClient);
        await using var handle = await LockOf(cluster).AcquireAsync(Long with { Renewal = Renewal.Manual }, default);
        var lost = handle.LostToken;

        _clock.Advance(Long.Ttl);

        await Poll.UntilAsync(() => lost.IsCancellationRequested, "the loss", ChildProcess.Patience);
    }

    [Fact]
    public async Task Advance_InSteps_RenewsTheLock()
    {
        await using var cluster = await StartAsync(hasLockClient: true);
        await using var handle = await LockOf(cluster).AcquireAsync(Long, default);

        for (var step = 0; step < 4; step++)
        {
            _clock.Pause(Long.Ttl / 2);
            _clock.FireDue();
            await Poll.UntilAsync(() => handle.ValidFor > Long.Ttl / 2, "the renewal", ChildProcess.Patience);
        }

        Assert.Null(await cluster.Client.GetGrain<ILockGrain>("k").TryAcquireAsync());
    }

    [Fact]
    public async Task Wait_WithoutAnAdvance_TimesOutAsInRelease08()
    {
        await using var cluster = await StartAsync(hasLockClient: true);
        await using var handle = await LockOf(cluster).AcquireAsync(Long, default);

        await Assert.ThrowsAsync<LockTimeoutException>(() => LockOf(cluster)
            .AcquireAsync(Long with { Wait = TimeSpan.FromMilliseconds(20) }, default).Soon());
    }

    [Theory]
    [InlineData(3, 0)]
    [InlineData(0, 3)]
    [InlineData(3, 3)]
    public void Advance_OfEitherOrBothOfTwoFakeClocks_CountsOnce(int applicationSeconds, int grainSeconds)
    {
        var application = new SimClock();
        var holders = HolderClockOf(application, _clock);
        var start = holders.GetTimestamp();

        application.Advance(applicationSeconds);
        _clock.Advance(grainSeconds);

        Assert.Equal(3, holders.GetElapsedTime(start).TotalSeconds);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(TimeSpan.TicksPerSecond)]
    public Task Delay_WithAnAutoAdvancingGrainClock_EndsAsInRelease08(long ticks) => Task.Delay(
        TimeSpan.FromMilliseconds(1),
        HolderClockOf(TimeProvider.System, new AutoAdvancingClock(_clock, new(ticks)))).Soon();

    private static TimeProvider HolderClockOf(TimeProvider application, TimeProvider grains)
    {
        using var silo = new ServiceCollection().AddLogging().AddOrleans(static silo => silo.UseLocalhostClustering())
            .AddSingleton(application).AddKeyedSingleton(TimeProviderNames.Grains, grains).BuildServiceProvider();
        return HolderClock.Of(silo)!;
    }

    private static ILockGrain LockOf(InProcessTestCluster cluster) =>
        cluster.GetSiloServiceProvider().GetRequiredService<IGrainFactory>().GetGrain<ILockGrain>("k");

    private async Task<InProcessTestCluster> StartAsync(bool hasLockClient)
    {
        var cluster = PatientCluster.InProcessBuilder(1).ConfigureSilo((_, silo) =>
        {
            silo.AddLockGrains().Services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.Grains, _clock);
            if (hasLockClient)
            {
                silo.Services.AddLockClient().UseOrleans();
            }
        }).Build();
        await cluster.DeployAsync();
        return cluster;
    }
}
