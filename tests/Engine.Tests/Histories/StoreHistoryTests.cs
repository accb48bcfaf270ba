using LockActors.TestKit;
using Xunit.Abstractions;

namespace LockActors.Engine.Tests.Histories;

/// <summary>Histories in which the lease store fails, loses keys, or has third-party holders.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public class StoreHistoryTests(ITestOutputHelper output) : HistoryTestBase(output)
{
    [Fact]
    public void Histories_OfThreeClientsWhileTheStoreFails() => Enumerate(Steps, new Alphabet(
        Calls | StepKind.Try | StepKind.AskAgain | StepKind.Renew | Store | StepKind.WaitABit, null, null, null));

    [Fact]
    public void Histories_OfClientsWhoseLeasesAreWrittenBeforeTheLoad() => Enumerate(Steps, new Alphabet(
        Calls | StepKind.Try | StepKind.AskAgain | StepKind.Renew | Store | StepKind.Outsider | StepKind.WaitABit
            | StepKind.WaitLong,
        null, null)
    {
        PlacesUnseen = true,
    });

    [Fact]
    public void Histories_OfTwoClientsWhileTheStoreLosesKeys() => Enumerate(Steps, new Alphabet(
        Calls | StepKind.Renew | StepKind.AskAgain | Store | StepKind.StoreLosesKey | StepKind.StoreLosesAll
            | StepKind.Outsider | StepKind.WaitABit | StepKind.WaitLong,
        null, null));

    [Fact]
    public void Histories_OfTwoClientsWhileTheStoreLosesDataAndIsRewritten() => Enumerate(Steps, new Alphabet(
        Calls | StepKind.Renew | Store | StepKind.StoreLosesAll | StepKind.StoreRestarts | StepKind.Outsider
            | StepKind.WaitABit | StepKind.WaitLong,
        null, null));

    [Fact]
    public void Histories_OfAScopeThatReentersWhileTheStoreFails() => Enumerate(Steps, new Alphabet(
        Calls | StepKind.Renew | StepKind.AskAgain | Store | StepKind.StoreLosesKey | StepKind.WaitABit,
        "a", "a", "b"));

    [Fact]
    public void Histories_FromALeaseThatTheStoreLost() => Enumerate(
        Steps - 1,
        new Alphabet(
            Calls | StepKind.Try | StepKind.Renew | StepKind.RenewLost | Store | StepKind.WaitABit | StepKind.Freeze,
                null, null, null),
        new(StepKind.Acquire, 0), new(StepKind.StoreAnswers), new(StepKind.Acquire, 1), new(StepKind.StoreLosesKey),
        new(StepKind.Renew, 0), new(StepKind.StoreAnswers));

    [Fact]
    public void Histories_FromAHandOverThatTheStoreDidNotAnswer() => Enumerate(
        Steps - 1,
        new Alphabet(Calls | StepKind.AskAgain | Store | StepKind.Outsider | StepKind.WaitABit, null, null, null),
        new(StepKind.Acquire, 0), new(StepKind.StoreAnswers), new(StepKind.Acquire, 1), new(StepKind.Acquire, 2),
        new(StepKind.Release, 0), new(StepKind.StoreFailsAfter));

    [Fact]
    public void Histories_FromAPushedGrantNeverConfirmed() => Enumerate(
        Steps - 1,
        new Alphabet(Calls | StepKind.Confirm | StepKind.Renew | Store | StepKind.WaitABit, null, null, null)
        {
            LockDelay = TimeSpan.FromSeconds(1),
        },
        new(StepKind.Acquire, 0), new(StepKind.StoreAnswers), new(StepKind.Acquire, 1), new(StepKind.Acquire, 2),
        new(StepKind.Release, 0), new(StepKind.StoreAnswers));
}
