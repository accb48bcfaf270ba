namespace LockActors.Redis.Redlock;

/// <summary>A lease store on a quorum whose masters an operator can start and restart.</summary>
internal interface IHasQuorumOperations
{
    QuorumOperations Operations { get; }
}
