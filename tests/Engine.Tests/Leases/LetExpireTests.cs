using LockActors.Monitoring;
using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>Holders that are done, and leave their lease to expire.</summary>
public class LetExpireTests
{
    private static readonly LockLimits WithDelay = new() { LockDelay = TimeSpan.FromSeconds(20) };
    private static readonly LeaseId First = Some.Lease(1);

    private readonly Rig _rig = new(WithDelay);

    [Theory]
    [InlineData(true, LockEventKind.Released)]
    [InlineData(false, LockEventKind.Expired)]
    public void Expire_OfAHolder_IsALossWithADelayUnlessItIsDone(bool isDone, LockEventKind expected)
    {
        _rig.Acquire(1);
        _rig.Acquire(2, wait: 120);
        if (isDone)
        {
            _rig.LetExpire(First).Only(AnswerKind.Noted);
        }

        Assert.Empty(_rig.Advance(30));
        Assert.Equal(isDone, _rig.Advance(1).Any(static answer => answer.Kind == AnswerKind.Granted));
        Assert.Equal([expected], Ends(_rig));
    }

    [Fact]
    public void Release_OfADoneHolderAfterItsValidity_IsARelease()
    {
        _rig.Acquire(1);
        _rig.LetExpire(First);
        _rig.Advance(30);

        _rig.Release(1).Only(AnswerKind.Released);

        Assert.Equal([LockEventKind.Released], Ends(_rig));
    }

    [Fact]
    public void LetExpire_AfterTheValidity_HidesNoLoss()
    {
        _rig.Acquire(1);
        _rig.Advance(30);

        _rig.LetExpire(First).Only(AnswerKind.NotHeld);
        _rig.Advance(1);

        Assert.Equal([LockEventKind.Expired], Ends(_rig));
    }

    [Fact]
    public void LetExpire_OfAnotherLeaseOrHold_MarksNothing()
    {
        _rig.Acquire(1, scope: "a");

        _rig.LetExpire(Some.Lease(2)).Only(AnswerKind.NotHeld);
        _rig.LetExpire(First, hold: 2).Only(AnswerKind.NotHeld);
        _rig.Advance(31);

        Assert.Equal([LockEventKind.Expired], Ends(_rig));
    }

    [Fact]
    public void Renew_ThatWasOvertaken_LeavesTheHolderDone()
    {
        _rig.Acquire(1);
        _rig.LetExpire(First);

        _rig.Renew(1, ttl: 60).Only(AnswerKind.Renewed);
        _rig.Advance(61);

        Assert.Equal([LockEventKind.Released], Ends(_rig));
    }

    [Fact]
    public void Expire_OfTheNextHolder_IsALossAgain()
    {
        _rig.Acquire(1);
        _rig.LetExpire(First);
        _rig.Advance(31);

        _rig.Acquire(2).Only(AnswerKind.Granted);
        _rig.Advance(31);

        Assert.Equal([LockEventKind.Released, LockEventKind.Expired], Ends(_rig));
    }

    /// <summary>Every order of four steps, repeated ones and a migration included.</summary>
    [Fact]
    public void Expire_OfAScope_IsALossExactlyWhenAHoldStillWorks()
    {
        const int Kinds = 6;
        for (var history = 0; history < Kinds * Kinds * Kinds * Kinds; history++)
        {
            var rig = new Rig();
            rig.Acquire(1, scope: "a");
            var held = new HashSet<int> { 1 };
            var working = new HashSet<int> { 1 };
            var hasReentered = false;
            for (var (left, rest) = (4, history); left > 0 && held.Count > 0; left--, rest /= Kinds)
            {
                var step = rest % Kinds;
                var hold = 1 + (rest % 2);
                if (step < 2)
                {
                    rig.LetExpire(First, hold).Only(held.Contains(hold) ? AnswerKind.Noted : AnswerKind.NotHeld);
                    working.Remove(hold);
                }
                else if (step < 4)
                {
                    rig.Release(1, hold);
                    held.Remove(hold);
                    working.Remove(hold);
                }
                else if (step == 4 && !hasReentered)
                {
                    rig.Acquire(2, scope: "a").Only(AnswerKind.Granted);
                    held.Add(2);
                    working.Add(2);
                    hasReentered = true;
                }
                else
                {
                    rig.Migrate();
                    rig.Renew(1).Only(AnswerKind.Renewed);
                }
            }

            rig.Advance(60);
            var expected = working.Count > 0 ? LockEventKind.Expired : LockEventKind.Released;
            Assert.Equal((history, expected), (history, Assert.Single(Ends(rig))));
        }
    }

    [Theory]
    [InlineData(LockMode.Shared, 0, false)]
    [InlineData(LockMode.Shared, 0, true)]
    [InlineData(LockMode.Semaphore, 2, false)]
    [InlineData(LockMode.Semaphore, 2, true)]
    public void Expire_OfSeveralHolders_IsALossOnlyForThoseAtWork(LockMode mode, int limit, bool moves)
    {
        var done = _rig.Acquire(1, mode: mode, limit: limit).Only(AnswerKind.Granted);
        _rig.Acquire(2, mode: mode, limit: limit).Only(AnswerKind.Granted);
        _rig.LetExpire(done.Lease).Only(AnswerKind.Noted);
        if (moves)
        {
            _rig.Migrate();
        }

        _rig.Advance(60);

        Assert.Equal(Some.Request(1), _rig.Facts.Single(static fact => fact.Kind == LockEventKind.Released).Request);
        Assert.Equal(Some.Request(2), _rig.Facts.Single(static fact => fact.Kind == LockEventKind.Expired).Request);
    }

    [Fact]
    public void Release_OfAReaderThatHasNotRenewedSinceAMigration_IsARelease()
    {
        var reader = _rig.Read(1).Only(AnswerKind.Granted);
        _rig.Migrate();

        _rig.Release(reader.Lease);

        Assert.Equal([LockEventKind.Released], Ends(_rig));
    }

    [Fact]
    public void Expire_OfADoneHolderAfterAMigration_HasNoDelay()
    {
        _rig.Acquire(1);
        _rig.LetExpire(First);
        _rig.Migrate();

        _rig.Advance(31);

        _rig.Acquire(2).Only(AnswerKind.Granted);
        Assert.DoesNotContain(LockEventKind.Expired, Ends(_rig));
    }

    /// <summary>A store lets a lease expire a little before the machine does. Much earlier, it has lost data, and the
    /// lock was not kept for its time.</summary>
    [Theory]
    [InlineData(30.1, LockEventKind.Released)]
    [InlineData(10, LockEventKind.Lost)]
    public void Store_ThatNoLongerHasADoneLease_HasLostItOnlyBeforeItsEnd(double seconds, LockEventKind expected)
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1);
        rig.Placed();
        rig.LetExpire(First).Only(AnswerKind.Noted);
        rig.Advance(seconds);

        rig.Renew(1);
        rig.Refused(StoreRefusalKind.Absent);

        Assert.Equal([expected], Ends(rig));
    }

    [Fact]
    public void Revoke_OfADoneHolder_IsReported()
    {
        _rig.Acquire(1);
        _rig.LetExpire(First);

        _rig.Revoke().Only(AnswerKind.Revoked);

        Assert.Equal([LockEventKind.Revoked], Ends(_rig));
    }

    [Fact]
    public void LetExpire_AfterACrash_MarksTheLeaseThatTheStoreHas()
    {
        _rig.Acquire(1);
        var left = _rig.Leave();
        var next = new Rig(WithDelay, durable: true);

        Assert.Empty(next.LetExpire(First));

        // The write of the mark has no caller.
        Array.FindAll(next.Load(left.Lease, left.Fence.Value), static each => !each.Call.IsNone).Only(AnswerKind.Noted);
        next.Renew(1).Only(AnswerKind.Renewed);
        next.Advance(60);

        Assert.Equal([LockEventKind.Released], Ends(next));
    }

    private static LockEventKind[] Ends(Rig rig) => [.. rig.Facts.Select(static fact => fact.Kind).Where(static kind =>
        kind is LockEventKind.Released or LockEventKind.Expired or LockEventKind.Lost or LockEventKind.Revoked)];
}
