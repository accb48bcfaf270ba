namespace LockActors.Simulation.Unrouted;

/// <summary>The first finding of each kind in a run. The run continues, so that one fault does not hide another.
/// </summary>
internal sealed class Findings(Simulator simulator, Trail? trail)
{
    private readonly SortedDictionary<FindingKind, string> _first = [];

    public IReadOnlyDictionary<FindingKind, string> ByKind => _first;

    public void Add(FindingKind kind, string text)
    {
        trail?.Add($"FINDING {kind}: {text}");
        _first.TryAdd(kind, $"{kind} at {simulator.Now.TotalSeconds:0.000}: {text}");
    }
}
