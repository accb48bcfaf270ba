using LockActors.Bench.Harness;

namespace LockActors.Bench.Report;

/// <summary>Writes the measured part of <c>docs/benchmarks/README.md</c>.</summary>
internal static class Document
{
    private const int RoundsThatCount = 3;

    /// <summary>What stands outside of these lines is written by hand.</summary>
    private const string Begin = "<!-- Written by bench/run.sh --write -->";
    private const string End = "<!-- Written by hand from here on -->";

    private static readonly TimeSpan RunThatCounts = TimeSpan.FromSeconds(1);

    public static void Write(IReadOnlyList<Section> sections, RunOptions options)
    {
        var root = Repository.Find();
        var file = Path.Combine(root, "docs", "benchmarks", "README.md");
        var part = string.Join('\n', [Begin, .. Head(sections, options, root), "", string.Join('\n', sections), End]);
        File.WriteAllText(file, Replace(File.ReadAllText(file), part));
    }

    /// <summary>A page without the two lines gets the part at its end.</summary>
    private static string Replace(string page, string part)
    {
        var begin = page.IndexOf(Begin, StringComparison.Ordinal);
        var end = page.IndexOf(End, StringComparison.Ordinal);
        return begin < 0 || end < begin
            ? $"{page}\n{part}\n"
            : page[..begin] + part + page[(end + End.Length)..];
    }

    private static IEnumerable<string> Head(IReadOnlyList<Section> sections, RunOptions options, string root)
    {
        var foreign = sections.Max(static section => section.Foreign);
        if (options.Rounds < RoundsThatCount || options.Duration < RunThatCounts || foreign > ForeignLoad.Tolerable)
        {
            yield return "**These figures come from a short run or a busy machine. Do not rely on their times.**";
            yield return "";
        }

        yield return $"- Command: `{options.CommandLine}`, {TimeProvider.System.GetUtcNow():yyyy-MM-dd}, commit "
            + $"{Versions.Commit(root)}. Medians of {options.Rounds} rounds of {options.Duration.TotalSeconds} s.";
        yield return $"- Machine: {Machine.Describe()}, shared by clients and servers. Other programs took "
            + $"{foreign:0%} of it in the most disturbed section.";
        yield return $"- Versions: {Versions.Describe()}.";
    }
}
