using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A reader or a permit has joined a shared lease, and its answer waits for a write. A slow load delays that
/// write.</summary>
public sealed class UnansweredJoinTests
{
    private readonly Activations _key = new();

    public static TheoryData<LockMode, bool> Cases => new()
    {
        { LockMode.Shared, false },
        { LockMode.Shared, true },
        { LockMode.Semaphore, false },
        { LockMode.Semaphore, true },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void TryAcquire_WhoseLeaseExpiresMeanwhile_GetsANewLease(LockMode mode, bool recordsHolders)
    {
        var rig = JoinDuringALoad(mode, recordsHolders, leaseLeft: 0.5);

        Pass(rig, seconds: 1).To(2, AnswerKind.Granted);

        Assert.DoesNotContain(
            rig.Facts, static fact => fact.Kind == LockEventKind.Expired && fact.Request == Some.Request(2));
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void TryAcquire_WhoseLeaseExpiresWhileTheStoreHangs_IsUnavailable(LockMode mode, bool recordsHolders)
    {
        var rig = JoinDuringALoad(mode, recordsHolders, leaseLeft: 0.5);

        Assert.Empty(rig.Advance(1));
        rig.Failed();

        rig.Failed().To(2, AnswerKind.Unavailable);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void TryAcquire_ThatOutlastsTheConfirmWindow_IsGrantedAndStored(LockMode mode, bool recordsHolders)
    {
        var rig = JoinDuringALoad(mode, recordsHolders, leaseLeft: 10);

        var granted = Pass(rig, seconds: 3).To(2, AnswerKind.Granted);

        Assert.Equal(AnswerKind.Renewed, _key.Ask(_key.Start(recordsHolders), next => next.Renew(granted.Lease)));
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Waiter_WhoseLeaseExpiresMeanwhile_StaysAheadOfALaterWriter(LockMode mode, bool recordsHolders)
    {
        var rig = JoinDuringALoad(mode, recordsHolders, leaseLeft: 0.5, wait: 5);
        Assert.Empty(rig.Acquire(3, wait: 5));

        var answers = Pass(rig, seconds: 1);

        answers.To(2, AnswerKind.Granted);
        Assert.DoesNotContain(answers, static answer => answer.Request == Some.Request(3));
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void RepeatedRequest_WhoseLeaseExpiresMeanwhile_IsGrantedOnce(LockMode mode, bool recordsHolders)
    {
        var rig = JoinDuringALoad(mode, recordsHolders, leaseLeft: 0.5, wait: 5);
        Assert.Empty(Acquire(rig, 2, mode, wait: 5));

        var granted = Assert.Single(Pass(rig, seconds: 1), static answer => answer.Kind == AnswerKind.Granted);

        Assert.Equal(new CallId(rig.LastCall), granted.Call);
    }

    /// <summary>The first call waits for a longer lease. Its repetition asks for less, and is granted.</summary>
    [Fact]
    public void Reader_WhoseRepeatedRequestWasGranted_StaysAHolderWhenAnotherJoinIsUndone()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Read(1);
        rig.Placed().Only(AnswerKind.Granted);
        rig.Renew(Some.Lease(9));
        Assert.Empty(rig.Read(2, wait: 1, ttl: 60));
        rig.Read(2, wait: 1).Only(AnswerKind.Granted);
        Assert.Empty(rig.Read(3, wait: 1, ttl: 60));

        rig.Advance(3).To(3, AnswerKind.TimedOut);

        Assert.Contains(rig.Machine.KnownHolders, static holder => holder.Has(Some.Request(2)));
    }

    private static Answer[] Acquire(Rig rig, int request, LockMode mode, double wait = 0) =>
        rig.Acquire(request, wait, mode: mode, limit: mode == LockMode.Semaphore ? 2 : 0);

    private Rig JoinDuringALoad(LockMode mode, bool recordsHolders, double leaseLeft, double wait = 0)
    {
        var rig = _key.Start(recordsHolders);
        _key.Run(rig, each => Acquire(each, 1, mode)).Only(AnswerKind.Granted);
        rig.Advance(30 - leaseLeft);
        Assert.Empty(rig.Renew(Some.Lease(9)));
        Assert.Equal(StoreVerb.Load, rig.Effect.Verb);
        Assert.Empty(Acquire(rig, 2, mode, wait));
        return rig;
    }

    /// <summary>Lets time pass, after which the store answers every call.</summary>
    private Answer[] Pass(Rig rig, double seconds)
    {
        var early = rig.Advance(seconds);
        _key.Now = rig.Now;
        return _key.Run(rig, _ => early);
    }
}
