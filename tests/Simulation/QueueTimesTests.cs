using LockActors.TestKit.Histories;

namespace LockActors.Simulation;

/// <summary>In each history, the request that was made at 10 s is served last.</summary>
public sealed class QueueTimesTests
{
    [Fact]
    public void Order_WhenBothRequestsWereMadeWhileTheKeyHadNoService_IsKept() => Assert.Empty(BrokenBy(
        Grant(asked: 9.9, from: 9.9, until: 10.01),
        Grant(asked: 11.04, from: 11.45, until: 11.46),
        Grant(asked: 10, from: 11.47, until: 11.48)));

    [Fact]
    public void Order_WhenARequestIsPassedWhileOthersAreServed_IsBroken() => Assert.Equal([Rule.Order], BrokenBy(
        Grant(asked: 10.01, from: 10.02, until: 10.03),
        Grant(asked: 11.04, from: 11.45, until: 11.46),
        Grant(asked: 10, from: 11.47, until: 11.48)));

    [Fact]
    public void Order_WhenARequestIsPassedBehindALongHold_IsBroken() => Assert.Equal([Rule.Order], BrokenBy(
        Grant(asked: 9.9, from: 9.9, until: 11.44),
        Grant(asked: 11.04, from: 11.45, until: 11.46),
        Grant(asked: 10, from: 11.47, until: 11.48)));

    [Fact]
    public void Order_WhenARequestIsStillPassedAfterServiceHasResumed_IsBroken() => Assert.Equal([Rule.Order], BrokenBy(
        Grant(asked: 11.04, from: 11.45, until: 11.46),
        Grant(asked: 12.5, from: 12.51, until: 12.52),
        Grant(asked: 10, from: 12.53, until: 12.54)));

    private static IEnumerable<Rule> BrokenBy(params Call[] grants) => HistoryChecker
        .Check(QueueTimes.Assume(grants.Select(static (grant, at) => grant with { Token = at + 1 }), Seconds(1)))
        .Select(static finding => finding.Rule);

    private static Call Grant(double asked, double from, double until) =>
        new("client", "key", Verb.Exclusive, Seconds(asked))
        {
            Answered = Seconds(from),
            Answer = Answer.Yes,
            Until = Seconds(until),
        };

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);
}
