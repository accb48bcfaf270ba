using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Without a journal, only the activation that knows the holds of a scope may add one.</summary>
public sealed class ScopeWithoutJournalTests : GrainAndStandby
{
    [Theory]
    [InlineData("a", AnswerKind.Unavailable)]
    [InlineData("b", AnswerKind.Busy)]
    public void Try_AtAStandby_IsRefusedOnlyForAnotherScope(string scope, AnswerKind expected)
    {
        var grain = Key.Start(recordsHolders: false);
        Hold(grain, InScope(1));
        var request = Request(2) with { ReentrancyScope = Some.Scope(scope), Standby = StandbyKind.Plain };

        var answer = Acquire(Key.Start(recordsHolders: false), request);

        Assert.Equal(expected, answer.Kind);
    }
}
