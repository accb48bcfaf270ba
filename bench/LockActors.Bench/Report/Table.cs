namespace LockActors.Bench.Report;

/// <summary>A Markdown table whose first column names the rows.</summary>
internal sealed class Table
{
    private readonly List<string> _lines = [];

    /// <param name="columns">The headings of the columns of figures.</param>
    public Table(params IReadOnlyList<string> columns)
    {
        _lines.Add($"| | {string.Join(" | ", columns)} |");
        _lines.Add($"|---|{string.Concat(columns.Select(static _ => "---:|"))}");
    }

    public void Add(string name, params IEnumerable<string> cells) =>
        _lines.Add($"| {name} | {string.Join(" | ", cells)} |");

    public override string ToString() => string.Join('\n', _lines);
}
