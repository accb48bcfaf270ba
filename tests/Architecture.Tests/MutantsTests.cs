namespace LockActors.Architecture.Tests;

/// <summary>The faults that eng/mutants.sh plants.</summary>
public sealed class MutantsTests
{
    private const string Target = "+++ b/";

    [Fact]
    public void Patches_StillFindTheLinesThatTheyReplace()
    {
        var patches = Directory.GetFiles(Path.Combine(Repository.Root, "tests", "Mutants"));

        Assert.NotEmpty(patches);
        Report.None(patches.Where(static patch => !Applies(File.ReadAllLines(patch))), "Plant the fault anew.");
    }

    private static bool Applies(string[] patch)
    {
        var changes = patch.SkipWhile(static line => !line.StartsWith(Target, StringComparison.Ordinal)).ToList();
        var lines = Repository.ReadText(changes[0][Target.Length..]).Split('\n');
        return changes.Where(static line => line.StartsWith('-')).All(line => lines.Contains(line[1..]));
    }
}
