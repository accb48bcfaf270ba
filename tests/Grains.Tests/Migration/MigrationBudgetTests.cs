using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>Which grains of a stopping silo migrate.</summary>
public sealed class MigrationBudgetTests
{
    private static readonly LeftKey Plain = new()
    {
        Lease = new() { Lease = Some.Lease(1), Token = new(1), Left = TimeSpan.FromSeconds(30) },
    };

    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(MigrationBudget.LeastGrains, 2.9, true)]
    [InlineData(MigrationBudget.LeastGrains - 1, 20, true)]
    [InlineData(MigrationBudget.LeastGrains, 3, false)]
    public void PlainLease_Migrates_UnlessManyHaveAndThatTookLong(int earlier, double seconds, bool migrates) =>
        Assert.Equal(migrates, Spend(earlier, seconds).Admits(Plain));

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Reader_AfterTheBudget_MigratesUnlessTheStoreKnowsIt(bool recordsHolders, bool migrates) =>
        Assert.Equal(migrates, Spend(recordsHolders: recordsHolders).Admits(Plain with { Readers = [new()] }));

    [Fact]
    public void State_ThatTheStoreLacks_MigratesAfterTheBudget()
    {
        var (budget, second) = (Spend(), TimeSpan.FromSeconds(1));
        LeftKey[] states =
        [
            Plain with { Lease = Plain.Lease! with { Left = TimeSpan.FromMinutes(8) } },
            Plain with { Lease = Plain.Lease with { IsReentered = true } },
            Plain with { Lease = null },
            Plain with { Waiting = [Some.LockRequest(2)] },
            Plain with { Ended = [new(Some.Request(2), default, EndReason.Cancelled)] },
            Plain with { NoGrantFor = second },
            Plain with { ConfirmWithin = second },
            Plain with { DoneHolds = [Some.Request(1)] },
            Plain with { Keeper = new() },
            Plain with { OtherReadersFor = second },
            Plain with { Readers = [new(), new()] },
            Plain with { Readers = [new() { IsDone = true }] },
            Plain with { Readers = [new() { ConfirmWithin = second }] },
        ];

        Assert.All(states, state => Assert.True(budget.Admits(state)));
    }

    private MigrationBudget Spend(
        int grains = MigrationBudget.LeastGrains, double seconds = 3, bool recordsHolders = true)
    {
        var budget = new MigrationBudget(recordsHolders, _clock);
        Assert.All(Enumerable.Repeat(Plain, grains), state => Assert.True(budget.Admits(state)));
        _clock.Advance(seconds);
        return budget;
    }
}
