namespace LockActors.Engine.Tests;

/// <summary>A standby must read the key before it writes, and gets the first call of a waiter. That call has no long
/// poll, and names no observer to which a grant could be pushed.</summary>
public sealed class FirstLoadTests : GrainAndStandby
{
    public static TheoryData<LockMode, bool> Cases
    {
        get
        {
            TheoryData<LockMode, bool> cases = [];
            foreach (var mode in Enum.GetValues<LockMode>())
            {
                cases.Add(mode, true);
                cases.Add(mode, false);
            }

            return cases;
        }
    }

    /// <summary>Without a journal, the grain could not tell the next call which share the standby has granted.
    /// </summary>
    [Theory]
    [MemberData(nameof(Cases))]
    public void FirstCall_ForAFreeLock_GetsAFinalGrant(LockMode mode, bool recordsHolders)
    {
        var standby = Key.Start(recordsHolders);

        var grant = Assert.Single(Key.Run(standby, rig => rig.Acquire(FirstCall(mode))));

        Assert.Equal((AnswerKind.Granted, true), (grant.Kind, grant.Confirmed));
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void FirstCall_ForAHeldLock_IsQueuedOnceTheKeyIsLoaded(LockMode mode, bool recordsHolders)
    {
        Hold(Grain, Request(2));
        var standby = Key.Start(recordsHolders);
        Assert.Empty(standby.Acquire(FirstCall(mode)));

        standby.AnswerFrom(Key.Store).Only(AnswerKind.Queued);

        Assert.Single(standby.Facts, static fact => fact.Kind == Monitoring.LockEventKind.Queued);
    }

    [Fact]
    public void FirstCall_WhoseLoadIsSlow_IsQueuedAfterATenthOfASecond()
    {
        Standby.Acquire(FirstCall(LockMode.Exclusive));

        Assert.Empty(Standby.Advance(0.099));
        Standby.Advance(0.001).Only(AnswerKind.Queued);
    }

    [Fact]
    public void FirstCall_WhoseLoadFails_IsQueuedAtOnce()
    {
        Standby.Acquire(FirstCall(LockMode.Exclusive));

        Standby.Failed().Only(AnswerKind.Queued);
    }

    [Fact]
    public void FirstCall_ThatIsLate_IsQueuedBeforeTheLoad() =>
        Standby.Acquire(Overdue(FirstCall(LockMode.Exclusive))).Only(AnswerKind.Queued);

    private static LockRequest FirstCall(LockMode mode) =>
        Request(1, mode) with { Wait = TimeSpan.FromSeconds(1), Hold = TimeSpan.Zero, Standby = StandbyKind.Plain };
}
