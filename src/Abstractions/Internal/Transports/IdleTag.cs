namespace LockActors;

/// <summary>The first eight digits of a lease id. Those of a lease that may stand in the store without a holder are a
/// sign of that, and the address at which its process hears recalls. A hint only: any id may look so by
/// chance.</summary>
/// <param name="Bits">The digits.</param>
internal readonly record struct IdleTag(uint Bits)
{
    private const uint Lingering = 0x5eaf;
    private const uint Kept = 0x5eb0;

    public ushort Address => (ushort)Bits;

    /// <summary>How long a request without a wait waits for such a lease; zero for any other.</summary>
    public TimeSpan Patience => (Bits >> 16) switch
    {
        Lingering => KeptLease.TryOfLingering,
        Kept => KeptLease.TryOfKept,
        _ => TimeSpan.Zero,
    };

    public static IdleTag Of(ushort address, bool isKept) => new(((isKept ? Kept : Lingering) << 16) | address);
}
