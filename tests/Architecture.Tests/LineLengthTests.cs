namespace LockActors.Architecture.Tests;

public sealed class LineLengthTests
{
    private const int Limit = 120;

    [Fact]
    public void Sources_HaveNoLongLine() => Report.None(Repository.SourceFiles.SelectMany(LongLines));

    [Fact]
    public void LongLines_AboveTheLimit_NamesTheLine() =>
        Report.Some(LongLines(WithSecondLineOf(Limit + 1)), "src/A/A.cs:2 has 121 characters");

    [Fact]
    public void LongLines_AtTheLimit_FindsNone() => Report.None(LongLines(WithSecondLineOf(Limit)));

    private static SourceFile WithSecondLineOf(int length) => new("src/A/A.cs", "//\n" + new string('/', length));

    private static IEnumerable<string> LongLines(SourceFile file) =>
        from line in file.Text.Split('\n').Index()
        where line.Item.Length > Limit
        select $"{file.Path}:{line.Index + 1} has {line.Item.Length} characters, and the limit is {Limit}";
}
