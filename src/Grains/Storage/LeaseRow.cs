namespace LockActors.Grains;

/// <summary>The row of a lock in a grain storage: its lease, if any, and its fencing counter. It has only plain
/// members, so that every storage serializer can write it.</summary>
/// <remarks>Stored rows contain the names of this type, its assembly and its members, so they must not
/// change.</remarks>
[GenerateSerializer]
[Alias("LockActors.LeaseRow")]
internal sealed class LeaseRow
{
    /// <summary>The lease id; empty after a release.</summary>
    [Id(0)]
    public Guid Lease { get; set; }

    /// <summary>The lease's first fencing token.</summary>
    [Id(1)]
    public long Token { get; set; }

    [Id(2)]
    public int TokenBlock { get; set; }

    /// <summary>The lease's TTL in milliseconds, counted from the write of this row.</summary>
    [Id(3)]
    public long TtlMs { get; set; }

    [Id(4)]
    public string? Holder { get; set; }

    [Id(5)]
    public Guid Scope { get; set; }

    [Id(6)]
    public Guid Request { get; set; }

    [Id(7)]
    public bool IsReentered { get; set; }

    /// <summary>The fencing counter: the highest token of the lock.</summary>
    [Id(8)]
    public long Fence { get; set; }

    /// <summary>The key of the lock that owns the row; null if its writer did not record that.</summary>
    [Id(9)]
    public string? Key { get; set; }

    /// <summary>The text of the lease's holder journal; null if the row's writer kept none.</summary>
    [Id(10)]
    public string? Journal { get; set; }

    public LeaseRow Copy() => (LeaseRow)MemberwiseClone();
}
