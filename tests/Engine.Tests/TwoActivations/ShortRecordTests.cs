namespace LockActors.Engine.Tests;

/// <summary>The grain has recorded a provisional grant only for its confirm window, and the standby loads that record.
/// </summary>
public sealed class ShortRecordTests : GrainAndStandby
{
    [Theory]
    [InlineData(LockMode.Shared, true)]
    [InlineData(LockMode.Shared, false)]
    [InlineData(LockMode.Semaphore, true)]
    [InlineData(LockMode.Semaphore, false)]
    public void Standby_ThatReturnsItsKey_SaysWhetherTheHolderIsUnconfirmed(LockMode mode, bool isLate)
    {
        var grant = Acquire(Grain, Request(1, mode) with { IsOverdue = isLate });
        Standby.Load(Key.Store.Load(Key.Now).Lease, Key.Store.Fence);

        var reader = Assert.Single(Standby.Leave().Readers);

        Assert.Equal((grant.Lease, isLate), (reader.Lease, reader.HasShortRecord));
    }
}
