using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>How a service counts the end of a lock that is kept for <see cref="AcquireOptions.MinHold"/>.</summary>
public sealed class MinHoldEndTests
{
    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public async Task Lease_ThatEndsWithMinHold_IsALossOnlyWithoutARelease(bool releases, bool clientEnds)
    {
        var clock = new SimClock();
        using var service = new LocalLockService(
            new() { Limits = new() { LockDelay = TimeSpan.FromMinutes(1) } }, clock);
        using var client = new LockClient(service, time: clock);
        var handle = await client.AcquireAsync(Some.Key, new() { MinHold = TimeSpan.FromMinutes(1) });
        Assert.True(!releases || await handle.ReleaseAsync());
        if (clientEnds)
        {
            client.Dispose();
        }

        clock.Advance(61);

        var events = (await service.ActivityAsync(Some.Key)).Events.Select(static each => each.Kind);
        Assert.Contains(releases ? LockEventKind.Released : LockEventKind.Expired, events);
        Assert.Equal(releases ? 0 : 1, (await service.OverviewAsync()).Losses.Expired);
        Assert.Equal(releases, (await service.AcquireAsync(Some.Key, Some.LockRequest(1))).IsGranted);
        Assert.False(handle.IsHeld);
    }
}
