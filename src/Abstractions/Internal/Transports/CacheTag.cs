namespace LockActors;

/// <summary>The first eight digits of a lease id. For a lease that its client may cache, they are a marker and the
/// address at which that process receives recalls. A hint only: any id may look so by chance.</summary>
/// <param name="Bits">The digits.</param>
internal readonly record struct CacheTag(uint Bits)
{
    // 0x5eaf is reserved: 3357a895 marks other leases with it.
    private const uint Cached = 0x5eb0;

    public ushort Address => (ushort)Bits;

    /// <summary>Whether the lease may be cached without a holder, so that a recall can free the lock.</summary>
    public bool MayBeIdle => Bits >> 16 == Cached;

    public static CacheTag Of(ushort address) => new((Cached << 16) | address);
}
