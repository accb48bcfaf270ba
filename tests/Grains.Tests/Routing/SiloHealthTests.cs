using LockActors.TestKit;

namespace LockActors.Grains.Tests;

public sealed class SiloHealthTests
{
    /// <summary>No further check runs once the callers of a failed silo have left.</summary>
    [Fact]
    public async Task FailingSilo_ThatNoCheckConfirms_IsRecentForFiveSecondsAfterEachCheck()
    {
        var clock = new SimClock();
        var health = new SiloHealth(new OneCrashedPeer(), clock);

        for (var round = 0; round < 2; round++)
        {
            await health.CheckAsync().Soon();
            clock.Advance(4.999);
            Assert.Equal([FakeRoutes.Silos[1]], health.RecentlyFailing);
            clock.Advance(0.001);
            Assert.Empty(health.RecentlyFailing);
        }
    }

    private sealed class OneCrashedPeer : IPeerPings
    {
        public SiloAddress Self => FakeRoutes.Silos[0];

        public IEnumerable<SiloAddress> Members => [];

        public IEnumerable<SiloAddress> Stopping => [];

        public IEnumerable<SiloAddress> OnStore => [Self];

        public IEnumerable<SiloAddress> Crashed => [FakeRoutes.Silos[1]];

        public Task PingAsync(SiloAddress silo, bool wasSilent = false) => Task.CompletedTask;

        public Task<bool> ReachesStoreAsync(SiloAddress silo, bool mustRead) => Task.FromResult(true);
    }
}
