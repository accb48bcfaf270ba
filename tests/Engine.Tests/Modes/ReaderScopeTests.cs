using LockActors.TestKit;

namespace LockActors.Engine.Tests;

/// <summary>The lease store names the re-entrancy scope of the first reader, who may have gone.</summary>
public class ReaderScopeTests
{
    [Fact]
    public void Renew_AfterAMigration_LetsNoWriterInBesideTheReader()
    {
        var rig = new Rig(manualStore: true);
        rig.Read(1, scope: "a");
        var placed = rig.Effect;
        var first = rig.Placed().Only(AnswerKind.Granted);
        var second = rig.Read(2).Only(AnswerKind.Granted);
        rig.Release(first.Lease);
        var left = rig.Leave();

        rig.TakeOver(left);
        rig.Load(left.Lease! with { ReentrancyScope = placed.ReentrancyScope }, placed.Token.Value);
        rig.Acquire(3, wait: 20, scope: "a");
        rig.Placed();
        rig.Renew(second.Lease);

        rig.Placed().Only(AnswerKind.Renewed);
        Assert.True(rig.Machine.IsQueued(Some.Request(3)));
    }
}
