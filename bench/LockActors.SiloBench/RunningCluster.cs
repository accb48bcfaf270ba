using LockActors.TestKit;

namespace LockActors.SiloBench;

/// <summary>The servers of a system, and the process that runs the load.</summary>
internal class RunningCluster(Member[] members, ChildProcess caller)
{
    public Member[] Members => members;

    public ChildProcess Caller => caller;

    /// <summary>Starts a further member with a number; null if the system cannot.</summary>
    public Func<int, Member>? StartMember { get; init; }

    /// <summary>Returns the members in the order in which a fault affects them.</summary>
    public virtual Task<Member[]> ChooseVictimsAsync() => Task.FromResult(members);
}
