using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>What the next activation knows only from the migration state, because the store does not have it.</summary>
public sealed class MigratedStateTests
{
    private readonly Rig _rig = new(LockLimits.Default with { LockDelay = TimeSpan.FromSeconds(5) });

    [Fact]
    public void LockDelay_LastsUntilItsOriginalEnd()
    {
        _rig.Acquire(1, ttl: 1);
        _rig.Advance(2);

        _rig.Migrate();

        _rig.Advance(3.9);
        _rig.Acquire(2).Only(AnswerKind.Busy);
        _rig.Advance(0.3);
        _rig.Acquire(3).Only(AnswerKind.Granted);
    }

    [Theory]
    [InlineData(LockMode.Exclusive, 1, true)]
    [InlineData(LockMode.Shared, 1, true)]
    [InlineData(LockMode.Exclusive, 2, false)]
    public void Request_WhoseWaitEndsBeforeTheLoad_IsUnavailableIfItHoldsTheLock(
        LockMode mode, int request, bool isHolder)
    {
        _rig.Acquire(1, mode: mode);
        _rig.TakeOver(_rig.Leave());
        Assert.Empty(_rig.Acquire(request, wait: 0.2, hold: 1, mode: mode));

        _rig.Advance(0.3).Only(isHolder ? AnswerKind.Unavailable : AnswerKind.TimedOut);
    }

    [Theory]
    [InlineData(1, AnswerKind.Unavailable)]
    [InlineData(2, AnswerKind.Queued)]
    public void Request_WhoseLongPollEndsBeforeTheLoad_IsNotQueuedIfItHoldsTheLock(int request, AnswerKind answer)
    {
        _rig.Acquire(1);
        _rig.TakeOver(_rig.Leave());
        Assert.Empty(_rig.Acquire(request, wait: 5, hold: 1));

        _rig.Advance(1.1).Only(answer);
    }

    [Fact]
    public void Holder_ThatRepeatsItsRequestAfterItWasUnavailable_GetsItsGrantOnceTheKeyIsLoaded()
    {
        _rig.Acquire(1);
        var left = _rig.Leave();
        _rig.TakeOver(left);
        _rig.Acquire(1, wait: 0.2, hold: 1, lease: 2);
        _rig.Advance(0.3).Only(AnswerKind.Unavailable);

        Assert.Empty(_rig.Acquire(1, wait: 0.2, hold: 1, lease: 3));

        _rig.Load(left.Lease, left.Fence.Value).Only(AnswerKind.Granted);
    }

    [Fact]
    public void Token_AfterTheStoreLostItsCounterAndTheClockWentBack_StillRises()
    {
        var first = _rig.Acquire(1).Only(AnswerKind.Granted);
        _rig.Release(1);
        _rig.WallStep = TimeSpan.FromSeconds(-100);

        _rig.Migrate(storeLostData: true);

        Assert.True(_rig.Acquire(2).Only(AnswerKind.Granted).Token > first.Token);
    }

    [Fact]
    public void Request_WhoseLeaseExpiredDuringTheMigration_IsNotGrantedASecondOne()
    {
        _rig.Acquire(1, ttl: 1);
        _rig.TakeOver(_rig.Leave());
        _rig.Acquire(1, wait: 60, lease: 99);

        var answers = _rig.Load(null, takes: 2);

        Assert.Equal(EndReason.Expired, answers.Only(AnswerKind.Ended).Reason);
    }

    [Fact]
    public void Lease_ThatTheStoreLostDuringTheMigration_KeepsItsExpiry()
    {
        _rig.Acquire(1, ttl: 10);
        _rig.TakeOver(_rig.Leave());

        _rig.Load(null, takes: 3);

        // The restore is a claim, which adds its margin.
        var longest = ClaimMargin.AddTo(TimeSpan.FromSeconds(7.2), LockLimits.Default);
        Assert.InRange(_rig.Deadline - _rig.Now, TimeSpan.FromSeconds(7), longest);
    }

    [Fact]
    public void UnknownReaders_StillKeepAWriterOut()
    {
        var rig = new Rig(durable: true);
        rig.Load(new()
        {
            Lease = Some.Lease(1).NewGroup(rig.Machine.Service, hasPermits: false),
            Request = Some.Request(1),
            Token = new FencingToken(1),
            Left = TimeSpan.FromSeconds(10),
        });

        rig.Migrate();

        rig.Advance(9);
        rig.Acquire(2).Only(AnswerKind.Busy);
    }

    /// <summary>The store has more time left than the last activation knew, so a third one has admitted readers.
    /// </summary>
    [Fact]
    public void ReadersOfAThirdActivation_KeepAWriterOut()
    {
        var reader = _rig.Read(1, ttl: 10).Only(AnswerKind.Granted);
        var left = _rig.Leave();
        _rig.TakeOver(left);
        _rig.Load(left.Lease! with { Left = TimeSpan.FromSeconds(60) }, left.Fence.Value);

        _rig.Release(reader.Lease).Only(AnswerKind.Released);

        _rig.Advance(59);
        _rig.Acquire(2).Only(AnswerKind.Busy);
    }

    [Fact]
    public void UnconfirmedReader_KeepsTheRestOfItsConfirmWindow()
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 60, hold: 0, confirm: true, mode: LockMode.Shared);
        _rig.Release(1);
        _rig.Advance(1);

        _rig.Migrate();

        _rig.Advance(0.9);
        Assert.Equal(1, _rig.Snapshot().HolderCount);
        _rig.Advance(0.3);
        Assert.Equal(0, _rig.Snapshot().HolderCount);
    }
}
