namespace LockActors.Engine.Tests;

/// <summary>A new holder joins a shared lease without a store call only shortly after the store has confirmed that
/// lease, because another process may have revoked it since.</summary>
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
