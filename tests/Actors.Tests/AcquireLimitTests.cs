using Node = LockActors.Actors.Tests.GateSimulation.Node;

namespace LockActors.Actors.Tests;

public sealed class AcquireLimitTests
{
    private const int Base = GateSimulation.BaseLimit;

    private readonly GateSimulation _gate = new();

    [Theory]
    [InlineData(8_000, 20, 160)]
    [InlineData(3_000, 50, 300)]
    [InlineData(3_000, 150, 1_100)]
    public void Burst_ToADistantNode_IsServedInAFewRoundTrips(int calls, int roundTripMs, int withinMs)
    {
        var node = new Node(roundTripMs);

        _gate.Burst(node, calls);
        _gate.Run(withinMs);

        Assert.Equal(calls, node.Answered);
    }

    [Fact]
    public void Burst_ToADistantNodeBesideANearOne_IsServedInAFewRoundTrips()
    {
        var (near, distant) = (new Node(1), new Node(50));
        _gate.Run(1_000, (near, 20_000));

        _gate.Burst(distant, 8_000);
        _gate.Run(300, (near, 20_000));

        Assert.Equal(8_000, distant.Answered);
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(1_000, 1)]
    [InlineData(20_000, 1)]
    [InlineData(20_000, 50)]
    public void Overload_OfOneNode_KeepsItBusyAndItsQueueShort(int perSecond, int roundTripMs)
    {
        var node = new Node(roundTripMs, perSecond);

        _gate.Run(10_000, (node, 10 * perSecond));

        Assert.InRange(node.Answered, 9.5 * perSecond, 10.0 * perSecond);
        Assert.InRange(node.LongestQueueMs, 0, 300 + (1.2 * Base * 1000 / perSecond));
    }

    [Theory]
    [InlineData(2_000)]
    [InlineData(50_000)]
    public void Overload_OfOneNodeBesideAFastOne_KeepsItsQueueShort(int fastPerSecond)
    {
        var (fast, slow) = (new Node(1), new Node(1, perSecond: 500));

        _gate.Run(20_000, (fast, fastPerSecond), (slow, 2_000));

        Assert.InRange(slow.Answered, 9_000, 10_000);
        Assert.InRange(slow.LongestQueueMs, 0, 2_000);
    }

    [Theory]
    [InlineData(200, 400)]
    [InlineData(1_000, 1_000)]
    [InlineData(1_000, 50)]
    public void Hang_OfOneNode_DoesNotDelayOtherNodes(int hungPerSecond, int healthyPerSecond)
    {
        var (healthy, hung) = (new Node(4), new Node(4) { HangsUntilMs = 10_000 });

        _gate.Run(10_000, (healthy, healthyPerSecond), (hung, hungPerSecond));

        Assert.Equal(0, healthy.LongestGateWaitMs);
    }

    [Fact]
    public void Hang_ThatEnds_DelaysOtherNodesOnlyWhileItsBacklogDrains()
    {
        var (healthy, hung) = (new Node(4), new Node(4, perSecond: 10_000) { HangsUntilMs = 3_000 });

        _gate.Run(5_000, (healthy, 1_000), (hung, 1_000));

        Assert.InRange(healthy.LongestGateWaitMs, 0, 300);
        Assert.InRange(_gate.InFlight, 0, 10);
    }

    [Fact]
    public void Hang_OfTheOnlyNode_AdmitsAtMostTheBaseInEachStallTimeout()
    {
        _gate.Burst(new Node(1) { HangsUntilMs = 10_000 }, 100 * Base);

        _gate.Run(1_000);

        Assert.InRange(_gate.InFlight, 4 * Base, 5 * Base);
    }

    [Fact]
    public void Hang_WithoutTimeouts_StopsAtTheCeiling()
    {
        var hung = new Node(1) { HangsUntilMs = 60_000, TimeoutMs = 60_000 };

        _gate.Run(30_000, (new Node(1), 1_000), (hung, 1_000));

        Assert.Equal(AcquireLimit.CeilingFactor * Base, _gate.InFlight);
    }

    [Fact]
    public void LongPolls_ThatWaitForHolders_DoNotDelayOtherCalls()
    {
        var (free, held) = (new Node(4), new Node(2_000) { Ending = CallEnding.MayHaveWaited });

        _gate.Run(10_000, (free, 500), (held, 500));

        Assert.Equal(0, free.LongestGateWaitMs);
    }

    [Fact]
    public void Failures_HoweverPrompt_DoNotRaiseTheLimit()
    {
        _gate.Burst(new Node(1_000) { TimeoutMs = 10 }, 100 * Base);

        _gate.Run(100);

        Assert.Equal(Base, _gate.InFlight);
    }

    [Fact]
    public void Limit_AfterAQuietWindow_IsTheBaseAgain()
    {
        var node = new Node(20);
        _gate.Burst(node, 8_000);
        _gate.Run(400);

        _gate.Burst(node, 8_000);
        _gate.Run(1);

        Assert.Equal(Base, _gate.InFlight);
    }

    [Fact]
    public void Calls_WhileFewAreInFlight_ReadNoClock()
    {
        var clock = new CountingClock();
        var limit = new AcquireLimit(clock, Base, AcquireGate.StoreStallTimeout);

        Assert.True(limit.TryStart(out var start));
        limit.End(start, CallEnding.Answered);

        Assert.Equal(0, clock.Reads);
    }

    private sealed class CountingClock : TimeProvider
    {
        public int Reads { get; private set; }

        public override long GetTimestamp() => Reads++;
    }
}
