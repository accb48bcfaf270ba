namespace LockActors.Bench.Report;

/// <summary>The result of one section of the benchmark.</summary>
/// <param name="Title">Its heading.</param>
/// <param name="Caption">What the table shows.</param>
/// <param name="Table">The figures.</param>
/// <param name="Foreign">Which part of the machine other programs took: the median of all rounds.</param>
internal sealed record Section(string Title, string Caption, Table Table, double Foreign)
{
    public override string ToString() => $"## {Title}\n{Caption}\n\n{Table}\n";
}
