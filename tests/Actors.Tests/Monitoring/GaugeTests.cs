using LockActors.Actors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>What the gauges report about the locks of a process.</summary>
public sealed class GaugeTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(9);

    private readonly SimClock _clock = new();
    private readonly LocalLockService _service;

    public GaugeTests() => _service = new LocalLockService(new LocalLockOptions { LongHeld = ["leader/"] }, _clock);

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task Holds_AreDistinguishedByWhetherRequestsWait()
    {
        await TakeAsync("quiet", "one");
        _clock.Advance(10);
        await TakeAsync("stuck", "two");
        _clock.Advance(20);
        var waiting = TakeAsync("stuck", "three");
        _clock.Advance(30);

        Assert.Equal(Gauges(held: 2, waiting: 1, wait: 30, hold: 60, contendedHold: 50), Now());
        await _service.RevokeAsync("stuck");
        await waiting;
        Assert.Equal(Gauges(held: 2, waiting: 0, wait: 0, hold: 60, contendedHold: 0), Now());
    }

    [Fact]
    public async Task Locks_HeldForLongOnPurpose_AreCountedAndHaveNoAge()
    {
        await TakeAsync("leader/orders", "one");
        var standby = TakeAsync("leader/orders", "two");
        _clock.Advance(60);

        Assert.Equal(Gauges(held: 1, waiting: 1, wait: 0, hold: 0, contendedHold: 0), Now());
        await _service.RevokeAsync("leader/orders");
        await standby;
    }

    private static ActorGauges Gauges(int held, int waiting, double wait, double hold, double contendedHold) => new(
        0, held, waiting, TimeSpan.FromSeconds(wait), TimeSpan.FromSeconds(hold), TimeSpan.FromSeconds(contendedHold));

    private ActorGauges Now() => ActorGauges.Now(_service.Table.Index.All()) with { At = 0 };

    private async Task TakeAsync(string key, string holder)
    {
        var reply = await _service.AcquireAsync(
            key,
            new LockRequest { Id = RequestId.New(), Holder = HolderName.Parse(holder), Ttl = Long, Wait = Long });
        Assert.True(reply.IsGranted);
    }
}
