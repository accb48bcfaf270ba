using Node = LockActors.Actors.Tests.GateSimulation.Node;

namespace LockActors.Actors.Tests;

public sealed class CallLimitTests
{
    private const int Base = GateSimulation.BaseLimit;

    private readonly GateSimulation _gate = new();

    [Theory]
    [InlineData(8_000, 20, 320)]
    [InlineData(3_000, 50, 400)]
    [InlineData(3_000, 150, 2_000)]
    public void Burst_ToADistantNode_IsServedInAFewRoundTrips(int calls, int roundTripMs, int withinMs)
    {
        var node = new Node(roundTripMs);

        _gate.Burst(node, calls);
        _gate.Run(withinMs);

        Assert.Equal(calls, node.Answered);
    }

    [Fact]
    public void Burst_AfterAFailoverToADistantNode_IsServedInAFewRoundTrips()
    {
        var distant = new Node(50);
        _gate.Run(1_000, (new Node(1), 100));
        _gate.Run(11_000, (distant, 100));
        _gate.Run(100);

        _gate.Burst(distant, 3_000);
        _gate.Run(400);

        Assert.Equal(1_100 + 3_000, distant.Answered);
    }

    /// <summary>A longer queue than that of a fixed limit would cost the locks that have a short TTL.</summary>
    [Theory]
    [InlineData(1_000, 1)]
    [InlineData(5_000, 2)]
    [InlineData(20_000, 1)]
    [InlineData(20_000, 50)]
    public void Overload_OfOneNode_KeepsItBusyAndQueuesLittleMoreThanTheBase(int perSecond, int roundTripMs)
    {
        var node = new Node(roundTripMs, perSecond);

        _gate.Run(30_000, (node, 2 * perSecond));

        Assert.InRange(node.Answered, 29.5 * perSecond, 30.0 * perSecond);
        Assert.InRange(node.LongestQueueMs, 0, (1.1 * Base * 1000 / perSecond) + roundTripMs + 3);
    }

    [Fact]
    public void Node_ThatAnswersLate_LeavesRoomForOtherNodes()
    {
        var (healthy, late) = (new Node(1), new Node(1_000));

        _gate.Run(10_000, (healthy, 1_000), (late, 400));

        Assert.Equal(0, healthy.LongestGateWaitMs);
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

        Assert.Equal(CallLimit.CeilingFactor * Base, _gate.InFlight);
    }

    [Fact]
    public void LongPolls_ThatWaitForHolders_DoNotDelayOtherCalls()
    {
        var (free, held) = (new Node(4), new Node(2_000) { Ending = LimitedCallOutcome.MayHaveWaited });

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
        _gate.Run(600);

        _gate.Burst(node, 8_000);
        _gate.Run(1);

        Assert.Equal(Base, _gate.InFlight);
    }
}
