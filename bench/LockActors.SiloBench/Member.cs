using LockActors.TestKit;

namespace LockActors.SiloBench;

/// <summary>A silo, or a member of an etcd cluster.</summary>
/// <param name="Number">Its number in the cluster, from 0.</param>
/// <param name="Ports">The ports on which it listens.</param>
internal sealed record Member(int Number, ChildProcess Child, int[] Ports)
{
    public const int PerCluster = 3;
}
