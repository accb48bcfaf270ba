using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The store extends a shared lease only for its current holders. A try-acquire is unavailable then only if
/// it could otherwise have joined them.</summary>
public sealed class ClosedGroupTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Shared, LockMode.Exclusive, AnswerKind.Busy)]
    [InlineData(LockMode.Shared, LockMode.Shared, AnswerKind.Unavailable)]
    [InlineData(LockMode.Semaphore, LockMode.Exclusive, AnswerKind.Busy)]
    [InlineData(LockMode.Semaphore, LockMode.Semaphore, AnswerKind.Unavailable)]
    public void TryAcquire_BesideOneHolder_IsRefusedOnlyIfItConflicts(LockMode held, LockMode asked, AnswerKind answer)
    {
        Hold(Grain, Request(1, held));

        Assert.Equal(answer, TryWhileRestoring(Request(2, asked)));
    }

    [Fact]
    public void TryAcquire_OfAFullSemaphore_IsRefused()
    {
        Hold(Grain, Request(1, LockMode.Semaphore));
        Hold(Grain, Request(2, LockMode.Semaphore));

        Assert.Equal(AnswerKind.Busy, TryWhileRestoring(Request(3, LockMode.Semaphore)));
    }

    private AnswerKind TryWhileRestoring(LockRequest request)
    {
        Pass(1);
        Grain.Reclaim();
        var answers = RunInGracePeriod(Grain, Grain.Acquire(request, Some.Lease(9)));
        return Assert.Single(answers, static answer => !answer.Call.IsNone).Kind;
    }
}
