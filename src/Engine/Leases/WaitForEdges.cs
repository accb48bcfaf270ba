using LockActors.Deadlocks;

namespace LockActors.Engine;

/// <summary>The other locks that a holder waits for, as reported by its client. They are the edges of the wait-for
/// graph.</summary>
internal sealed class WaitForEdges
{
    /// <summary>The most edges that are kept. The list needs a bound, because a holder may wait in many tasks at once.
    /// </summary>
    private const int MaxEdges = 64;

    private readonly List<(AwaitedLock Awaited, TimeSpan Until)> _all = [];

    public void Add(AwaitedLock awaited, TimeSpan memory, TimeSpan now)
    {
        _all.RemoveAll(known => known.Until <= now || known.Awaited == awaited);
        if (_all.Count == MaxEdges)
        {
            _all.RemoveAt(0);
        }

        var most = DeadlockQuery.LongestMemory;
        _all.Add((awaited, now + (memory < most ? memory : most)));
    }

    public List<AwaitedLock> At(TimeSpan now) =>
        [.. _all.Where(known => known.Until > now).Select(static known => known.Awaited)];
}
