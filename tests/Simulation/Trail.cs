namespace LockActors.Simulation;

/// <summary>What happened last in a run, for people who look for the cause of a failure.</summary>
internal sealed class Trail(Simulator simulator, int mostLines = 300)
{
    private readonly List<(TimeSpan At, string Text)> _lines = [];

    /// <summary>The last moment that is shown: some rules are decided only when the run is over.</summary>
    public TimeSpan End { get; set; } = TimeSpan.MaxValue;

    public void Add(string line) => _lines.Add((simulator.Now, line));

    public override string ToString() => string.Join(
        '\n',
        _lines.Where(line => line.At <= End).TakeLast(mostLines)
            .Select(static line => $"{line.At.TotalSeconds:0.000000} {line.Text}"));
}
