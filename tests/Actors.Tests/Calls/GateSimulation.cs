using LockActors.TestKit;

namespace LockActors.Actors.Tests;

/// <summary>Callers that pass an <see cref="CallLimit"/> in order, and the nodes behind it, in steps of 1 ms.
/// </summary>
internal sealed class GateSimulation
{
    public const int BaseLimit = 128;

    private readonly SimClock _clock = new();
    private readonly CallLimit _limit;
    private readonly Queue<(Node Node, int Arrival)> _waiting = new();
    private readonly PriorityQueue<(Node Node, TimeSpan Start, bool IsAnswered), int> _inFlight = new();
    private int _now;

    public GateSimulation() => _limit = new(_clock, BaseLimit, AcquireGate.TransportStallTimeout);

    public int InFlight => _inFlight.Count;

    public void Burst(Node node, int count)
    {
        for (var i = 0; i < count; i++)
        {
            _waiting.Enqueue((node, _now));
        }
    }

    /// <param name="load">The calls that arrive each second for each node.</param>
    public void Run(int milliseconds, params (Node Node, int PerSecond)[] load)
    {
        for (var step = 0L; step < milliseconds; step++)
        {
            foreach (var (node, rate) in load)
            {
                Burst(node, (int)(((step + 1) * rate / 1000) - (step * rate / 1000)));
            }

            Admit();
            while (_inFlight.TryPeek(out var call, out var due) && due <= _now)
            {
                _inFlight.Dequeue();
                _limit.End(call.Start, call.IsAnswered ? call.Node.Ending : LimitedCallOutcome.Unanswered);
                call.Node.Answered += call.IsAnswered ? 1 : 0;
                Admit();
            }

            _now++;
            _clock.Advance(TimeSpan.FromMilliseconds(1));
        }
    }

    private void Admit()
    {
        while (_waiting.Count > 0 && _limit.TryStart(out var start))
        {
            var (node, arrival) = _waiting.Dequeue();
            node.LongestGateWaitMs = Math.Max(node.LongestGateWaitMs, _now - arrival);
            var duration = node.Send(_now);
            _inFlight.Enqueue((node, start, duration <= node.TimeoutMs), _now + Math.Min(duration, node.TimeoutMs));
        }
    }

    /// <summary>A server with one FIFO queue and a limited throughput.</summary>
    public sealed class Node(int roundTripMs, double perSecond = 1_000_000)
    {
        private double _busyUntil;

        public int HangsUntilMs { get; init; }

        public int TimeoutMs { get; init; } = 5_000;

        public LimitedCallOutcome Ending { get; init; } = LimitedCallOutcome.Answered;

        public int Answered { get; set; }

        public int LongestGateWaitMs { get; set; }

        /// <summary>The longest time that a renewal would have spent in its queue.</summary>
        public double LongestQueueMs { get; private set; }

        /// <summary>Queues a call, and returns the milliseconds until its answer.</summary>
        public int Send(int now)
        {
            _busyUntil = Math.Max(_busyUntil, Math.Max(now, HangsUntilMs)) + (1000 / perSecond);
            LongestQueueMs = Math.Max(LongestQueueMs, _busyUntil - now);
            return (int)_busyUntil - now + roundTripMs;
        }
    }
}
