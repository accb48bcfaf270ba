namespace LockActors.Architecture.Tests;

public sealed class FolderDependencyTests
{
    [Fact]
    public void Folders_UseEachOtherOneWay() => Report.None(
        Folders.Check(Repository.SourceFiles),
        "Move a type to the folder that it belongs to, or beside the folders when it is for all of them.");

    [Theory]
    [InlineData("using P.B;", "using P.A;")]
    [InlineData("using P.B;", "// See <see cref=\"A.X\"/>.")]
    [InlineData("using P.C;", "using P.A;", "using P.B;")]
    public void Check_OfACircle_NamesEachFileOfIt(params string[] usings)
    {
        var found = Folders.Check(Sources(usings)).ToList();

        Assert.Equal(usings.Length, found.Count);
        Assert.Contains(found, static line => line.StartsWith("src/P/A/X.cs uses ", StringComparison.Ordinal));
        Assert.All(found, static line => Assert.Contains("which leads back to ", line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("using P.B;\nusing P.C;", "using P.C;", "")]
    [InlineData("using P.B;", "using Q.A;", "using P.A;")]
    public void Check_OfOneWay_Passes(params string[] usings) => Report.None(Folders.Check(Sources(usings)));

    /// <summary>A file in each of the folders A, B and so on.</summary>
    private static IEnumerable<SourceFile> Sources(string[] usings) => usings.Zip("ABC", static (text, folder) =>
        new SourceFile($"src/P/{folder}/X.cs", $"{text}\nnamespace P.{folder};\nclass X;"));
}
