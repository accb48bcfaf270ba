namespace LockActors.Engine.Tests;

/// <summary>A claim takes the new id of a shared lease from a few bits of the clock. If the lease got an earlier id
/// again, the activation that had that id could remove it without knowing its holders.</summary>
public sealed class ReusedLeaseIdTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Shared, 1)]
    [InlineData(LockMode.Shared, 20)]
    [InlineData(LockMode.Semaphore, 1)]
    public void Claim_WhenTheClockRepeatsAnEarlierId_KeepsTheLeaseFromItsFormerOwner(LockMode mode, int claimsBetween)
    {
        var first = Hold(Grain, Request(1, mode));
        var outdated = StartAtMicrosecond(5);
        Renew(outdated, first);
        for (var claim = 1; claim <= claimsBetween; claim++)
        {
            Renew(StartAtMicrosecond(100 + claim), first);
        }

        Hold(StartAtMicrosecond(5), Request(2, mode));
        Release(outdated, first, hold: 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
    }

    [Fact]
    public void Journal_OfALeaseThatKeepsChangingHands_ListsOnlyItsLatestIds()
    {
        var lease = Hold(Grain, Request(1, LockMode.Shared));

        for (var claim = 1; claim <= 40; claim++)
        {
            Renew(StartAtMicrosecond(claim), lease);
        }

        var journal = Key.Store.Load(Key.Now).Lease!.Journal!.Text;
        Assert.Equal(32, JournalFormat.ReadFormerIds(journal).Count());
        Assert.Equal(lease, Assert.Single(JournalFormat.ReadHolders(journal)!).Lease);
    }

    /// <summary>Starts an activation whose wall clock shows the given microsecond of a cycle of 2^16.</summary>
    private Rig StartAtMicrosecond(int microsecond)
    {
        var activation = Key.Start();
        activation.WallStep = TimeSpan.FromMicroseconds((ushort)(microsecond - activation.Moment.UnixMicroseconds));
        return activation;
    }
}
