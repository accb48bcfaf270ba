namespace LockActors.TestKit;

/// <summary>What a client knows of a lease that an earlier release granted.</summary>
public sealed record StoredGrant(LeaseId Lease, RequestId Request, FencingToken Token, int TokenBlock)
{
    public FencingToken LastToken => new(Token.Value + TokenBlock - 1);
}
