using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Engine.Tests.Histories;

/// <summary>Every history of up to so many steps, from alphabets that each look at one side of the machine. In several
/// classes, so that they run side by side.</summary>
public abstract class HistoryTestBase(ITestOutputHelper output)
{
    /// <summary>How long histories from the beginning are; each step more takes ten times as long.</summary>
    private protected static readonly int Steps = TestLength.Of(5, 6);

    private protected const StepKind Calls = StepKind.Acquire | StepKind.Release | StepKind.Cancel;
    private protected const StepKind Store = StepKind.StoreApplies | StepKind.StoreAnswers | StepKind.StoreFailsBefore
        | StepKind.StoreFailsAfter;

    private protected virtual bool RecordsHolders => false;

    private protected void Enumerate(int length, Alphabet alphabet, params Step[] prelude) =>
        Enumerate((0, 1), length, alphabet with { RecordsHolders = RecordsHolders }, prelude);

    /// <summary>One part of a set that takes too long for one test. The first step decides the part.</summary>
    private protected void Enumerate((int Index, int Count) part, int length, Alphabet alphabet, params Step[] prelude)
    {
        var firstSteps = new List<Step>();
        Replay([.. prelude], alphabet).Enabled(firstSteps);
        var histories = firstSteps.Where((_, index) => index % part.Count == part.Index)
            .Sum(first => Extend([.. prelude, first], prelude.Length + length, alphabet));
        output.WriteLine($"{histories:N0} histories");
        Assert.True(
            histories > TestLength.Of(1_000, 10_000), $"only {histories} histories: the alphabet says too little");
    }

    private static int Extend(List<Step> prefix, int length, Alphabet alphabet)
    {
        var world = Replay(prefix, alphabet);
        var steps = new List<Step>();
        if (prefix.Count < length)
        {
            world.Enabled(steps);
        }

        if (steps.Count == 0)
        {
            Check(prefix, world.Heal);
            return 1;
        }

        var histories = 0;
        foreach (var step in steps)
        {
            prefix.Add(step);
            histories += Extend(prefix, length, alphabet);
            prefix.RemoveAt(prefix.Count - 1);
        }

        return histories;
    }

    private static World Replay(List<Step> prefix, Alphabet alphabet)
    {
        var world = new World(alphabet);
        Check(prefix, () =>
        {
            foreach (var step in prefix)
            {
                world.Take(step);
            }
        });
        return world;
    }

    private static void Check(List<Step> history, Action action)
    {
        try
        {
            action();
        }
        catch (Exception error)
        {
            Assert.Fail($"history [{string.Join(", ", history)}]: {error.Message}");
        }
    }
}
