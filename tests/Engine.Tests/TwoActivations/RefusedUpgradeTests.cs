namespace LockActors.Engine.Tests;

/// <summary>The store refuses the token of an upgrade, and then fails to show whether it still has the read lock.
/// </summary>
public sealed class RefusedUpgradeTests
{
    [Fact]
    public void Upgrade_OfAReaderThatAnotherProcessHasRevoked_IsNotGranted()
    {
        var rig = Rig.OnStore(sharesReaders: true);
        rig.Acquire(1, mode: LockMode.Upgradeable);
        var reader = rig.Placed().Only(AnswerKind.Granted);
        var fence = reader.Token.Value + 1000;
        rig.Upgrade(reader, 2, wait: 10);
        rig.Refused(StoreRefusalKind.FenceTooLow, fence: fence);
        rig.Failed();
        rig.Advance(1);

        // Redis and the lease file accept the replacement of a missing lease, if its token is high enough.
        var answers = rig.Effect.Verb == StoreVerb.Replace
            ? rig.Placed()
            : rig.Refused(StoreRefusalKind.Absent, fence: fence);

        Assert.Equal(AnswerKind.Rejected, Assert.Single(answers).Kind);
    }
}
