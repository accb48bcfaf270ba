using System.Text.RegularExpressions;

namespace LockActors.Architecture.Tests;

/// <summary>The tests that tests/README.md names for assumptions and known problems exist.</summary>
public sealed partial class SafetyDocumentTests
{
    [Fact]
    public void Tests_OfTheDocument_Exist()
    {
        var tests = Repository.SourceFiles.Where(static file => file.IsUnder("tests"))
            .SelectMany(static file => Declared().Matches(file.Text)).Select(static match => match.Groups[1].Value)
            .ToHashSet(StringComparer.Ordinal);
        var named = Named().Matches(Repository.ReadText("tests/README.md"))
            .Select(static match => match.Groups[1].Value).ToList();

        Assert.NotEmpty(named);
        Report.None(named.Where(name => !tests.Contains(name)));
    }

    [GeneratedRegex(@"`([A-Z][A-Za-z0-9]*(?:Tests|_\w+))`")]
    private static partial Regex Named();

    [GeneratedRegex(@"\b(?:class|Task|void) (\w+)")]
    private static partial Regex Declared();
}
