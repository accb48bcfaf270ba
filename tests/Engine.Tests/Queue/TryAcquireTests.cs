namespace LockActors.Engine.Tests;

/// <summary>A try-acquire is refused only for a conflicting holder or an earlier waiter.</summary>
public class TryAcquireTests
{
    [Fact]
    public void Readers_ThatTryWhileTheFirstLeaseIsWritten_AreAllGranted()
    {
        var rig = new Rig(manualStore: true);
        Assert.Empty(rig.Read(1));
        Assert.Empty(rig.Read(2, wait: 10));
        Assert.Empty(rig.Read(3));

        var answers = rig.Placed();

        Assert.All([1, 2, 3], request => answers.To(request, AnswerKind.Granted));
    }

    [Fact]
    public void Permits_ThatAreTriedWhileTheFirstLeaseIsWritten_AreGrantedUpToTheLimit()
    {
        var rig = new Rig(manualStore: true);
        Assert.Empty(rig.Take(1, limit: 3));
        Assert.Empty(rig.Take(2, limit: 3, permits: 3));
        Assert.Empty(rig.Take(3, limit: 3));

        var answers = rig.Placed();

        answers.To(1, AnswerKind.Granted);
        answers.To(2, AnswerKind.Busy);
        answers.To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Reader_ThatTriesBehindAWaitingWriter_IsRefused()
    {
        var rig = new Rig(manualStore: true);
        rig.Read(1);
        rig.Acquire(2, wait: 10);

        rig.Read(3).Only(AnswerKind.Busy);
    }

    [Fact]
    public void Try_BehindATryThatIsCancelled_IsGranted()
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1);
        Assert.Empty(rig.Acquire(2));
        rig.Cancel(1);

        rig.Placed();

        rig.Placed().To(2, AnswerKind.Granted);
    }

    [Fact]
    public void Reader_ThatTriesDuringAnotherReadersRecall_IsGranted()
    {
        var rig = new Rig();
        rig.Acquire(1, keeper: "a");
        rig.Read(2, wait: 10).Only(AnswerKind.Recalled);

        Assert.Empty(rig.Read(3));

        rig.Release(1).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Reader_ThatTriesBehindAHopelessUpgrade_IsGranted()
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1, mode: LockMode.Upgradeable);
        var upgradeable = rig.Placed().Only(AnswerKind.Granted);
        rig.Read(2);
        rig.Renew(upgradeable.Lease, ttl: 60);

        Answer[] answers = [.. rig.Upgrade(upgradeable, 3), .. rig.Read(4), .. rig.Placed()];

        answers.To(3, AnswerKind.Busy);
        answers.To(4, AnswerKind.Granted);
    }

    [Fact]
    public void Reader_ThatTriesBehindAnUpgradeThatTheStoreRefuses_IsGranted()
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1, mode: LockMode.Upgradeable);
        rig.Upgrade(rig.Placed().Only(AnswerKind.Granted), 2);
        Assert.Empty(rig.Read(3));

        Answer[] answers = [.. rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 30), .. rig.Placed()];

        answers.To(2, AnswerKind.Busy);
        answers.To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Upgrade_RightAfterTheStoreRefusedOne_AsksAgain()
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1, mode: LockMode.Upgradeable);
        var reader = rig.Placed().Only(AnswerKind.Granted);
        rig.Upgrade(reader, 2);
        rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 30);
        rig.Placed();

        Assert.Empty(rig.Upgrade(reader, 3));

        rig.Placed().To(3, AnswerKind.Granted);
    }

    [Theory]
    [InlineData(true, AnswerKind.Granted)]
    [InlineData(false, AnswerKind.Busy)]
    public void Reader_ThatTriesBehindAReaderWhoWaitsForTheNextPoll_HasTheStoreAsked(bool isFree, AnswerKind expected)
    {
        var rig = new Rig(manualStore: true);
        rig.Acquire(1, wait: 10, mode: LockMode.Upgradeable);
        rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 30);

        Assert.Empty(rig.Read(2));

        (isFree ? rig.Placed() : rig.Refused(StoreRefusalKind.HeldByOther, heldFor: 30)).To(2, expected);
    }

    [Fact]
    public void Permit_RightAfterTheStoreHadNone_IsAskedForAgain()
    {
        var rig = new Rig(manualStore: true, sharesReaders: true);
        rig.Take(1, limit: 2);
        rig.Placed();
        rig.Take(2, limit: 2);
        rig.Placed(permits: 1).To(2, AnswerKind.Busy);

        Assert.Empty(rig.Take(3, limit: 2));

        rig.Placed(permits: 2).To(3, AnswerKind.Granted);
    }

    [Fact]
    public void Reader_AfterAWriterElsewhereHasGivenUp_IsGranted()
    {
        var rig = new Rig(manualStore: true, sharesReaders: true);
        rig.Read(1);
        rig.Renew(rig.Placed().Only(AnswerKind.Granted).Lease, ttl: 60);
        rig.Placed(othersWait: true);
        rig.Read(2);
        rig.Placed(othersWait: true).To(2, AnswerKind.Busy);

        Assert.Empty(rig.Read(3));

        rig.Placed().To(3, AnswerKind.Granted);
    }
}
