namespace LockActors.Engine.Tests;

public sealed class MigratedOutcomeTests
{
    [Fact]
    public void Release_ThatIsRepeatedAfterAMigration_SucceedsDespiteManyEarlierCancellations()
    {
        var rig = new Rig(durable: true);
        rig.Load(null);
        for (var request = 100; request < 100 + EndedRequests.Capacity; request++)
        {
            rig.Cancel(request);
        }

        for (var request = 1; request <= 2; request++)
        {
            rig.Acquire(request).Only(AnswerKind.Granted);
            rig.Release(request).Only(AnswerKind.Released);
        }

        rig.Migrate();

        rig.Release(1).Only(AnswerKind.Released);
        rig.Release(2).Only(AnswerKind.Released);
        Assert.Equal(EndReason.Cancelled, rig.Acquire(99 + EndedRequests.Capacity).Only(AnswerKind.Ended).Reason);
    }
}
