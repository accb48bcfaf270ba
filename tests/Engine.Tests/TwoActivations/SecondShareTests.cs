using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>In a store that records no holders, a standby and then the grain admit the same reader. Its client releases
/// the late share, and uses the other.</summary>
public sealed class SecondShareTests
{
    /// <summary>The handle of a saved lock reports a repeated release as a lock that it did not hold.</summary>
    [Fact]
    public void Release_OfTheShareInUse_IsRepeatedOnlyTheSecondTime()
    {
        var key = new Activations();
        var grain = key.Start(recordsHolders: false);
        grain.Load(null);
        var first = Read(grain, request: 1, lease: 1);
        var standby = key.Start(recordsHolders: false);
        key.Run(standby, rig => rig.Renew(first));
        var used = Read(standby, request: 2, lease: 2);
        key.Run(grain, rig => rig.Renew(first));
        var late = Read(grain, request: 2, lease: 3);
        Release(late);
        Assert.Equal(AnswerKind.Renewed, key.Ask(grain, rig => rig.Renew(used)));

        Assert.Equal((false, true), (Release(used).IsRepeated, Release(used).IsRepeated));

        LeaseId Read(Rig at, int request, int lease) => key
            .Run(at, rig => rig.Acquire(request, lease: lease, mode: LockMode.Shared)).Only(AnswerKind.Granted).Lease;

        Answer Release(LeaseId lease) =>
            key.Run(grain, rig => rig.Release(lease, Some.Request(2))).Only(AnswerKind.Released);
    }
}
