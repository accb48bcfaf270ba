namespace LockActors.Engine.Tests;

/// <summary>Leases that clients cache after their last holder, and their recalls.</summary>
public class RecallTests
{
    private readonly Rig _rig = new();

    [Fact]
    public void Acquire_ByAClientThatCaches_GetsAShortLeaseWithManyTokens()
    {
        var granted = Keep(1);
        Assert.True(granted.MayKeep);
        Assert.Equal((TimeSpan.FromSeconds(5), 65_536), (granted.Ttl, granted.TokenBlock));
    }

    [Fact]
    public void Acquire_ByAClientThatCaches_GetsNoLongerLeaseThanItAskedFor() =>
        Assert.Equal(TimeSpan.FromSeconds(1), Keep(1, ttl: 1).Ttl);

    [Theory]
    [InlineData(LockMode.Shared, null)]
    [InlineData(LockMode.Exclusive, "scope")]
    public void Acquire_ThatOthersMayJoin_IsNotCached(LockMode mode, string? scope)
    {
        var granted = _rig.Acquire(1, mode: mode, scope: scope, keeper: this).Only(AnswerKind.Granted);
        Assert.Equal((false, TimeSpan.FromSeconds(30)), (granted.MayKeep, granted.Ttl));
    }

    [Fact]
    public void Acquire_WhileOthersWait_GetsTheFullTime()
    {
        Keep(1);
        _rig.Acquire(2, wait: 60, keeper: this);
        _rig.Acquire(3, wait: 60);
        var granted = Assert.Single(_rig.Release(1), static answer => answer.Kind == AnswerKind.Granted);
        Assert.Equal((false, TimeSpan.FromSeconds(30)), (granted.MayKeep, granted.Ttl));
    }

    /// <summary>No call says how many tokens of a cached lease were used, and the next one must have enough for its own
    /// client.</summary>
    [Fact]
    public void Acquire_SoonAfterACachedLease_GetsHigherTokens_AndABlock()
    {
        var kept = Keep(1);
        _rig.Release(1);
        _rig.Advance(0.000_2);
        var next = _rig.Acquire(2, block: 17).Only(AnswerKind.Granted);
        Assert.Equal((kept.Token.Value + kept.TokenBlock, 17), (next.Token.Value, next.TokenBlock));
        Assert.InRange(_rig.Machine.Fence.Value, 1, _rig.Moment.UnixMicroseconds + 65_536);
    }

    [Fact]
    public void Waiter_RecallsTheLease_AgainAndAgain()
    {
        var kept = Keep(1);
        var begun = _rig.Now;
        var recalls = _rig.Acquire(2, wait: 60).Select(static _ => TimeSpan.Zero).ToList();
        while (_rig.Now < begun + TimeSpan.FromSeconds(3))
        {
            _rig.Now = _rig.Deadline;
            recalls.AddRange(_rig.Expire().Select(answer =>
            {
                Assert.Equal((AnswerKind.Recalled, kept.Lease, this), (answer.Kind, answer.Lease, answer.Caller));
                return _rig.Now - begun;
            }));
        }

        Assert.Equal([0, 100, 300, 700, 1500, 2500, 3500], recalls.Select(static at => at.TotalMilliseconds));
    }

    [Fact]
    public void Renewal_WhileAWaiterIsThere_SaysThatTheLeaseMayNotBeCached()
    {
        Keep(1);
        Assert.True(_rig.Renew(1).Only(AnswerKind.Renewed).MayKeep);
        _rig.Acquire(2, wait: 60);
        Assert.False(_rig.Renew(1).Only(AnswerKind.Renewed).MayKeep);
    }

    [Fact]
    public void Try_OfACachedLease_WaitsForItsReturn()
    {
        Keep(1);
        _rig.Acquire(2).Only(AnswerKind.Recalled);
        _rig.Advance(0.05);
        Assert.Contains(_rig.Release(1), static answer => answer is
        {
            Kind: AnswerKind.Granted, Call.IsNone: false,
        });
    }

    [Fact]
    public void Try_OfACachedLeaseInUse_IsRefusedAfter100Milliseconds_WithTheTriesThatJoinedIt()
    {
        Keep(1);
        _rig.Acquire(2).Only(AnswerKind.Recalled);
        Assert.Empty(_rig.Advance(0.099));
        Assert.Empty(_rig.Acquire(3));

        var answers = _rig.Advance(0.001);

        Assert.All([2, 3], request => answers.To(request, AnswerKind.Busy));
        _rig.Acquire(4).Only(AnswerKind.Recalled);
    }

    [Fact]
    public void Revoke_OfACachedLease_NotifiesItsClient()
    {
        Keep(1);
        Assert.Contains(_rig.Revoke(), static answer => answer.Kind == AnswerKind.Recalled);
    }

    [Fact]
    public void Release_AfterARecall_ReportsHowLongItTook()
    {
        Keep(1);
        _rig.Advance(1);
        _rig.Acquire(2, wait: 60);
        _rig.Advance(0.25);
        _rig.Release(1);
        var released = Assert.Single(_rig.Facts, static fact => fact.IsEnd);
        Assert.Equal(TimeSpan.FromSeconds(0.25), released.SinceRecall);
    }

    private Answer Keep(int request, double ttl = 30) =>
        _rig.Acquire(request, ttl: ttl, keeper: this).Only(AnswerKind.Granted);
}
