using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>The metrics of exclusive locks have no mode tag, as in earlier releases. Other modes have one.</summary>
[Collection(nameof(ModeTagTests))]
[CollectionDefinition(nameof(ModeTagTests), DisableParallelization = true)]
public sealed class ModeTagTests
{
    [Theory]
    [InlineData(LockMode.Exclusive, "", "lock.reason=released", "lock.reason=expired")]
    [InlineData(
        LockMode.Shared, "lock.mode=shared", "lock.mode=shared;lock.reason=released",
        "lock.mode=shared;lock.reason=expired")]
    public async Task Measurements_HaveTheMode_UnlessExclusive(
        LockMode mode, string waited, string released, string expired)
    {
        // Tests run side by side and instruments are shared: these times are of this test only.
        var unusual = TimeSpan.FromSeconds(7.654 + (int)mode);
        var seen = new ConcurrentQueue<(string Name, double Value, string Tags)>();
        using var listener = Listen(seen);
        var clock = new SimClock();
        using var service = new LocalLockService(time: clock);
        var request = Some.LockRequest(1) with { Mode = mode, Ttl = unusual * 3 };
        var grant = (await service.AcquireAsync("k", request)).Grant!;
        var waiting = service.AcquireAsync("k", Some.LockRequest(2, wait: 60)).AsTask();
        clock.Advance(unusual);
        await service.ReleaseAsync("k", grant.LeaseId);
        await service.ReleaseAsync("k", (await waiting.Soon()).Grant!.LeaseId);
        await service.AcquireAsync("k", request with { Id = Some.Request(3) });
        clock.Advance(unusual * 4);

        Assert.Contains(("lockactors.lease.duration", unusual.TotalSeconds, released), seen);
        Assert.Contains(seen, one =>
            one.Name == "lockactors.lease.duration" && one.Value >= request.Ttl.TotalSeconds && one.Tags == expired);
        Assert.Contains(("lockactors.wait.duration", unusual.TotalSeconds, ""), seen);
        Assert.Contains(seen, one => one.Name == "lockactors.grants" && one.Tags == waited);
        Assert.All(
            seen.Where(static one => one.Name == "lockactors.leases.lost"),
            static one => Assert.DoesNotContain("lock.mode", one.Tags, StringComparison.Ordinal));
    }

    private static MeterListener Listen(ConcurrentQueue<(string Name, double Value, string Tags)> seen)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, owner) =>
            {
                if (instrument.Meter.Name == "LockActors")
                {
                    owner.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<double>(
            (instrument, value, tags, _) => seen.Enqueue((instrument.Name, value, Text(tags))));
        listener.SetMeasurementEventCallback<long>(
            (instrument, value, tags, _) => seen.Enqueue((instrument.Name, value, Text(tags))));
        listener.Start();
        return listener;
    }

    private static string Text(ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        string.Join(';', tags.ToArray().Select(static tag => $"{tag.Key}={tag.Value}"));
}
