namespace LockActors;

/// <summary>The first eight hexadecimal digits of a lease id. For a lease that its client may cache, they contain a
/// marker and the address at which that process receives recalls. This is only a hint: a random id can match by
/// chance.</summary>
/// <remarks>As part of the id, the tag needs no stored field of its own. The other 96 bits stay secret.</remarks>
internal readonly record struct CacheTag(uint Bits)
{
    // 0x5eaf is reserved: stored leases may have it with another meaning.
    private const uint Cached = 0x5eb0;

    public ushort Address => (ushort)Bits;

    /// <summary>Whether the lease may be cached without a holder, so that a recall can free the lock.</summary>
    public bool MayBeIdle => Bits >> 16 == Cached;

    public static CacheTag Of(ushort address) => new((Cached << 16) | address);

    /// <summary>The address of a process with a random id.</summary>
    public static ushort AddressOf(Guid process) => BitConverter.ToUInt16(process.ToByteArray());
}
