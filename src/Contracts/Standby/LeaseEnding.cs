namespace LockActors.Contracts;

/// <summary>The arguments of a release or a revoke that a standby has served.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.LeaseEnding")]
internal sealed record LeaseEnding([property: Id(0)] string Key)
{
    [Id(1)]
    public Guid LeaseId { get; init; }

    [Id(2)]
    public Guid? RequestId { get; init; }

    /// <summary>The fencing token of the revoked lease; null for a release.</summary>
    [Id(3)]
    public long? RevokedToken { get; init; }

    [Id(4)]
    public string? By { get; init; }

    [Id(5)]
    public string? Reason { get; init; }

    public LeaseId Lease => LockActors.LeaseId.FromBits(LeaseId);

    public RequestId? Hold => RequestId is { } id ? new RequestId(id) : null;

    /// <summary>Whether sending it twice is harmless. Without its hold, a second release would end another hold of a
    /// re-entered lock.</summary>
    public bool MayRunTwice => RequestId is not null || RevokedToken is not null;
}
