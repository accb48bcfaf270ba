namespace LockActors.Simulation.Swarm;

/// <summary>The first finding of each rule in a run, and the excuses that it has used. A run continues after a finding,
/// so that one fault does not hide another.</summary>
internal sealed class RunReport(Simulator simulator, Trail? trail)
{
    private bool _isClosed;

    public SortedDictionary<Rule, string> Findings { get; } = [];

    public Dictionary<Excuse, int> Excuses { get; } = [];

    public int Grants { get; set; }

    public int Refusals { get; set; }

    /// <param name="at">When the rule was broken. Default: now.</param>
    public void Add(Rule rule, string text, TimeSpan? at = null)
    {
        var finding = $"{rule}, at {(at ?? simulator.Now).TotalSeconds:0.000} s: {text}";
        if (!_isClosed)
        {
            trail?.Add($"FINDING {finding}");
            Findings.TryAdd(rule, finding);
        }
    }

    /// <summary>Ends the run. What fails while its processes are disposed of is no finding.</summary>
    public void Close() => _isClosed = true;

    /// <summary>Counts the excuse for a broken rule, or else adds a finding.</summary>
    public void AddUnlessExcused(Excuse? excuse, Rule rule, string text, TimeSpan? at = null)
    {
        if (excuse is null)
        {
            Add(rule, text, at);
        }
        else
        {
            Count(excuse);
        }
    }

    public void Count(Excuse excuse) => Excuses[excuse] = Excuses.GetValueOrDefault(excuse) + 1;
}
