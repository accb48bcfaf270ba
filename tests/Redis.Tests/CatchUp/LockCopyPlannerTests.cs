using LockActors.Redis.Redlock;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Locks that change between two reads of a copy, on three masters.</summary>
public sealed class LockCopyPlannerTests
{
    private static readonly LockReading Free = LockReading.Free;
    private static readonly LockReading X = Free with { Value = Some.Lease(1).Reveal(), Left = TimeSpan.FromHours(1) };
    private static readonly LockReading Y = X with { Value = Some.Lease(2).Reveal() };

    private readonly LockCopyPlanner _planner = new("lock:k", majority: 2, kept: null);

    /// <summary>Its holders still rely on the restarted master's lost vote.</summary>
    [Fact]
    public void Lease_ThatIsRenamedOnItsOnlySource_StillBlocksTheLock()
    {
        _planner.Plan(Free, [X with { Value = $"{X.Value[..16]}0100000000000000" }, Free]);
        _planner.Plan(Free, [X with { Value = $"{X.Value[..16]}0200000000000000" }, Free]);

        Assert.Equal(X.Left, _planner.Block?.Wanted.Left);
    }

    [Fact]
    public void Lease_ThatWasGrantedAfterTheFirstRead_NeedsNoCopy()
    {
        _planner.Plan(Free, [X, Free]);

        Assert.Null(_planner.Plan(Free, [Y, Y]));
        Assert.True(_planner.IsSettled);
    }

    /// <summary>The ended lease has made the target refuse the write of the next one.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Lease_ThatWasGrantedWhileTheTargetHadAnEndedOne_IsCopied(bool isSeenBeforeRemoval)
    {
        var ended = X with { IsMarked = true };
        _planner.Plan(ended, [X, Free]);
        var removal = _planner.Plan(ended, isSeenBeforeRemoval ? [Y, Y] : [Free, Free])!;

        _planner.OnWritten(removal, isDone: true);

        Assert.True(removal.Wanted.IsFree);
        Assert.False(_planner.IsSettled);
        Assert.Equal(Y.Value, _planner.Plan(Free, [Y, Y])?.Wanted.Value);
    }

    [Fact]
    public void Copy_OfALeaseWhoseCounterRoseOnOneSource_HasTheHigherCounter() =>
        Assert.Equal("9", _planner.Plan(Free, [X with { Fence = "7" }, X with { Fence = "9" }])?.Wanted.Fence);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Copy_IsWrittenAgain_UnlessItHasLasted(bool hasLasted)
    {
        _planner.OnWritten(_planner.Plan(Free, [X, X])!, isDone: true);

        var again = _planner.Plan(hasLasted ? X : Free, [X, X]);

        Assert.Equal((hasLasted, hasLasted), (again is null, _planner.IsSettled));
    }

    /// <summary>Another client has written the value meanwhile, perhaps with a shorter time.</summary>
    [Fact]
    public void Copy_ThatWasRefused_IsWrittenAgainAlthoughTheTargetHasItsValue()
    {
        _planner.OnWritten(_planner.Plan(Free, [X, X])!, isDone: false);

        Assert.Equal(X.Left, _planner.Plan(X with { Left = TimeSpan.FromSeconds(1) }, [X, X])?.Wanted.Left);
    }
}
