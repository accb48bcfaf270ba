using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>A new holder joins a shared lease, or a scope re-enters its own, without a store call only shortly after
/// the store has confirmed that lease, because another process may have revoked it since.</summary>
public sealed class UncheckedJoinTests
{
    public static TheoryData<LockMode, bool> Cases => new()
    {
        { LockMode.Shared, true },
        { LockMode.Shared, false },
        { LockMode.Semaphore, false },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void Acquire_WhileTheStoreIsFailing_IsNotGrantedFromMemory(LockMode mode, bool sharesReaders)
    {
        var (rig, lease) = HoldFor(seconds: 1, mode, sharesReaders);
        rig.Renew(lease);
        rig.Failed();

        Assert.Empty(Acquire(rig, 2, mode));

        rig.Failed().To(2, AnswerKind.Unavailable);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Acquire_ThatIsRepeatedAfterItsWriteHasFailed_IsNotGrantedFromMemory(LockMode mode, bool sharesReaders)
    {
        var (rig, _) = HoldFor(seconds: 1, mode, sharesReaders);
        Acquire(rig, 2, mode);
        rig.Failed().To(2, AnswerKind.Unavailable);

        Assert.Empty(Acquire(rig, 2, mode));

        rig.Placed().To(2, AnswerKind.Granted);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Acquire_LongAfterAnExtensionWasSent_IsNotServedByItsReply(LockMode mode, bool sharesReaders)
    {
        var (rig, lease) = HoldFor(seconds: 1, mode, sharesReaders);
        rig.Renew(lease);
        rig.Advance(1);
        Assert.Empty(Acquire(rig, 2, mode));

        rig.Placed().Only(AnswerKind.Renewed);

        Assert.DoesNotContain(rig.Refused(StoreRefusalKind.Absent), static each => each.Kind == AnswerKind.Granted);
    }

    [Theory]
    [InlineData(true, 0.049, true)]
    [InlineData(true, 0.05, false)]
    [InlineData(false, 0.499, true)]
    [InlineData(false, 0.5, false)]
    public void Reader_AfterTheLastWrite_JoinsWithoutAStoreCallOnlyBriefly(bool sharesReaders, double after, bool joins)
    {
        var (rig, _) = HoldFor(after, LockMode.Shared, sharesReaders);

        var answers = rig.Read(2);

        Assert.Equal(joins, answers is [{ Kind: AnswerKind.Granted }]);
        Assert.Equal(joins ? StoreVerb.None : StoreVerb.Extend, rig.Effect.Verb);
    }

    [Theory]
    [InlineData(true, 0.049, true)]
    [InlineData(true, 0.05, false)]
    [InlineData(false, 0.049, true)]
    [InlineData(false, 0.05, false)]
    public void Scope_InThisProcess_ReentersWithoutAStoreCallOnlyBriefly(bool sharesReaders, double after, bool enters)
    {
        var rig = HoldTwiceFor(after, sharesReaders);

        var answers = Reenter(rig, 3);

        Assert.Equal(enters, answers is [{ Kind: AnswerKind.Granted }]);
        Assert.Equal(enters ? StoreVerb.None : StoreVerb.Extend, rig.Effect.Verb);
    }

    [Fact]
    public void Scope_WhoseLeaseAnotherProcessHasRevoked_DoesNotGetItsOldTokenAgain()
    {
        var rig = HoldTwiceFor(seconds: 1, sharesReaders: true);

        Assert.Empty(Reenter(rig, 3));
        rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 20);

        Assert.Equal(EndReason.Lost, rig.Load(Rig.Foreign).To(3, AnswerKind.Ended).Reason);
    }

    private static Answer[] Reenter(Rig rig, int request) => rig.Acquire(
        new LockRequest { Id = Some.Request(request), ReentrancyScope = Some.Scope("a"), IsInProcess = true });

    /// <summary>The first re-entry is always written.</summary>
    private static Rig HoldTwiceFor(double seconds, bool sharesReaders)
    {
        var rig = Rig.OnStore(sharesReaders);
        foreach (var request in new[] { 1, 2 })
        {
            Reenter(rig, request);
            rig.Placed().To(request, AnswerKind.Granted);
        }

        rig.Advance(seconds);
        return rig;
    }

    private static Answer[] Acquire(Rig rig, int request, LockMode mode) =>
        rig.Acquire(request, mode: mode, limit: mode == LockMode.Semaphore ? 2 : 0);

    private static (Rig, LeaseId) HoldFor(double seconds, LockMode mode, bool sharesReaders)
    {
        var rig = Rig.OnStore(sharesReaders);
        Acquire(rig, 1, mode);
        var lease = rig.Placed().Only(AnswerKind.Granted).Lease;
        rig.Advance(seconds);
        return (rig, lease);
    }
}
