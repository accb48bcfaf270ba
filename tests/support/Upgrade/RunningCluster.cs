using LockActors.TestKit;

namespace LockActors.Upgrade;

/// <summary>The servers of a system, and the process that runs the load.</summary>
internal class RunningCluster(Member[] members, ChildProcess caller)
{
    public Member[] Members => members;

    public ChildProcess Caller => caller;

    /// <summary>Returns the members in the order in which a fault affects them.</summary>
    public virtual Task<Member[]> ChooseVictimsAsync() => Task.FromResult(members);
}
