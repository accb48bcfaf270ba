namespace LockActors.Engine.Tests;

/// <summary>The store loses its data while a key migrates, and a standby restores the shared lease from outdated memory
/// before the next activation has loaded it.</summary>
public sealed class MigrationDuringDataLossTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Semaphore, false)]
    public void Holder_ThatTheRestoredJournalLacks_KeepsWritersOut(LockMode mode, bool isLossReported)
    {
        var first = Hold(Standby, Request(1, mode));
        var second = Hold(Grain, Request(2, mode));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Key.GoBackTo(new());
        Key.Run(Standby, static rig => rig.Reclaim());

        Key.Run(next, rig => isLossReported ? rig.Reclaim() : rig.Renew(first));
        Release(next, first, 1);

        Assert.Equal(AnswerKind.Busy, TryAsRival());
        Renew(next, second);
    }

    [Fact]
    public void Holder_ThatAStandbyHasReleasedDuringTheMigration_KeepsNoWriterOut()
    {
        var first = Hold(Standby, Request(1, LockMode.Shared));
        var second = Hold(Grain, Request(2, LockMode.Shared));
        var next = Key.Start();
        next.Machine.TakeOver(Grain.Leave(), next.Moment);
        Release(Standby, second, 2);

        Release(next, first, 1);

        Assert.Equal(AnswerKind.Granted, TryAsRival());
    }
}
