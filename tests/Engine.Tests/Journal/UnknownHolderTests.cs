namespace LockActors.Engine.Tests;

/// <summary>Shared leases that release 0.6 or an application's own store has left without a record of their holders.
/// </summary>
public class UnknownHolderTests
{
    private readonly Activations _key = new();
    private readonly LeaseId _ended;
    private readonly LeaseId _one;
    private readonly LeaseId _two;

    public UnknownHolderTests()
    {
        var earlier = _key.Start(recordsHolders: false);
        _one = _key.Take(earlier, 1).Lease;
        _ended = _key.Take(earlier, 2).Lease;
        _key.Run(earlier, rig => rig.Release(_ended));
        _two = _key.Take(earlier, 3).Lease;
    }

    [Theory]
    [InlineData(true, 2, 0)]
    [InlineData(false, 2, 0)]
    [InlineData(true, 0, 2)]
    public void Resume_BeyondTheSavedLimitOrTheStoredPermits_IsRefused(bool records, int limit, int storedPermits)
    {
        var next = _key.Start(records);
        next.Load(_key.Store.Load(_key.Now).Lease! with { Permits = storedPermits }, _key.Store.Fence);

        var answers = new[] { _one, _two, _ended }.Select(id => _key.Ask(next, rig => rig.Resume(id, limit: limit)));

        Assert.Equal([AnswerKind.Renewed, AnswerKind.Renewed, AnswerKind.Lost], answers.ToArray());
    }

    [Fact]
    public void Resume_ThatCameBeforeTheRenewalsOfTheRealHolders_GivesWayToThem()
    {
        var next = _key.Start();
        _key.Run(next, rig => rig.Resume(_ended, limit: 2));

        var answers = new[] { _one, _two, _ended }.Select(id => _key.Ask(next, rig => rig.Renew(id)));

        Assert.Equal([AnswerKind.Renewed, AnswerKind.Renewed, AnswerKind.Lost], answers.ToArray());
    }

    [Fact]
    public void Resume_WithResumeOnlyKnownHolders_IsRefusedUntilTheHolderHasRenewed()
    {
        var next = _key.Start(limits: new() { ResumeOnlyKnownHolders = true });

        Assert.Equal(AnswerKind.Lost, _key.Ask(next, rig => rig.Resume(_ended, limit: 2)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Renew(_one)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(next, rig => rig.Resume(_one)));
    }

    [Fact]
    public void Resume_OfASecondUpgradeableReader_IsRefused()
    {
        var key = new Activations();
        var earlier = key.Start(recordsHolders: false);
        key.Run(earlier, rig => rig.Read(1));
        var ended = key.Run(earlier, rig => rig.Acquire(2, mode: LockMode.Upgradeable)).Only(AnswerKind.Granted);
        key.Run(earlier, rig => rig.Release(ended.Lease));
        var held = key.Run(earlier, rig => rig.Acquire(3, mode: LockMode.Upgradeable)).Only(AnswerKind.Granted);
        var next = key.Start();

        Assert.Equal(AnswerKind.Renewed, key.Ask(next, rig => rig.Resume(held.Lease)));
        Assert.Equal(AnswerKind.Lost, key.Ask(next, rig => rig.Resume(ended.Lease)));
    }

    [Fact]
    public void Holder_ThatHasNotCalledYet_IsStillExpectedAfterASecondCrash()
    {
        _key.Run(_key.Start(), rig => rig.Renew(_one));
        var third = _key.Start();

        Assert.Equal(AnswerKind.Busy, _key.Ask(third, rig => rig.Take(4, 2)));
        Assert.Equal(AnswerKind.Renewed, _key.Ask(third, rig => rig.Renew(_two)));
    }

    [Fact]
    public void Holders_OnceTheEarlierLeaseWouldHaveExpired_AreAllRecorded()
    {
        _key.Run(_key.Start(), rig => rig.Renew(_one, ttl: 100));
        _key.Now += TimeSpan.FromSeconds(31);
        var third = _key.Start();

        Assert.Equal(AnswerKind.Lost, _key.Ask(third, rig => rig.Renew(_ended)));
        Assert.Equal(AnswerKind.Granted, _key.Ask(third, rig => rig.Take(4, 2)));
    }
}
