using LockActors.Client.Orleans;
using LockActors.Monitoring;

namespace LockActors.Grains.Tests;

public sealed class EventMergerTests
{
    [Fact]
    public void Merge_OfTwoSilos_OrdersByTime() =>
        Assert.Equal(["a1", "b1", "a2", "b2"], Merged(EventsAt("a", 10, 30), EventsAt("b", 20, 40)));

    [Fact]
    public void Merge_AfterASilosClockSteppedBack_KeepsThatSilosOrder() =>
        Assert.Equal(["b1", "a1", "a2", "a3", "b2"], Merged(EventsAt("a", 30, 10, 11), EventsAt("b", 20, 40)));

    private static IEnumerable<string> Merged(params LockEvent[][] silos) =>
        EventMerger.Merge(silos).Select(static found => $"{found.Source}{found.Sequence}");

    private static LockEvent[] EventsAt(string silo, params int[] seconds) =>
    [
        .. seconds.Select((second, index) => new LockEvent
        {
            Kind = LockEventKind.Granted,
            Key = "key",
            At = DateTimeOffset.UnixEpoch.AddSeconds(second),
            Source = silo,
            Sequence = index + 1,
        }),
    ];
}
