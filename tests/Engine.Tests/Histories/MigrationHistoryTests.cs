using Xunit.Abstractions;

namespace LockActors.Engine.Tests.Histories;

/// <summary>Histories of a key that migrates.</summary>
public class MigrationHistoryTests(ITestOutputHelper output) : HistoryTestBase(output)
{
    [Fact]
    public void Histories_OfAKeyThatMigrates() => Enumerate(Steps, new Alphabet(
        StepKind.Poll | StepKind.AskAgain | StepKind.Try | StepKind.Confirm | StepKind.Renew | StepKind.Release
            | StepKind.Cancel | StepKind.Migrate | StepKind.WaitABit | StepKind.Freeze,
        null, null, null));

    [Fact]
    public void Histories_OfAKeyThatMigratesWhileTheStoreFails() => Enumerate(Steps, new Alphabet(
        StepKind.Poll | StepKind.AskAgain | StepKind.Renew | StepKind.Release | Store | StepKind.StoreLosesKey
            | StepKind.Migrate | StepKind.WaitABit,
        null, null));

    [Fact]
    public void Histories_OfAReenteredKeyThatMigrates() => Enumerate(Steps, new Alphabet(
        StepKind.Poll | StepKind.AskAgain | StepKind.Renew | StepKind.Release | StepKind.Cancel | StepKind.Migrate
            | StepKind.WaitABit,
        "a", "a", "b"));
}
