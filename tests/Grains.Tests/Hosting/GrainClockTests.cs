using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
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
