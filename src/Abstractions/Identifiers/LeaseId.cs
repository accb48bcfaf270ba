using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace LockActors;

/// <summary>The secret that proves a lease: 128 bits that cannot be guessed, and the value of the lock's key in Redis.
/// Who knows it may renew and release the lease.</summary>
/// <remarks><see cref="ToString"/> hides it, so that it reaches no log by accident; <see cref="Reveal"/> shows
/// it.</remarks>
public readonly record struct LeaseId
{
    private const ulong SemaphoreBit = 0x8000;
    private const int PermitsAt = 56;

    private readonly Guid _bits;

    private LeaseId(Guid bits) => _bits = bits;

    /// <summary>Whether this names no lease.</summary>
    public bool IsNone => _bits == Guid.Empty;

    /// <summary>Whether this is the id by which a lease store knows a lock that several hold together. Their own ids
    /// have the same first half, which begins with the service that granted the lock. The second half of this one is
    /// small: a bit for a semaphore, and a number that tells which process speaks for them.</summary>
    internal bool IsOfGroup => !IsNone && Halves.GetElement(1) <= ushort.MaxValue;

    /// <summary>Whether the group has permits; otherwise it reads.</summary>
    internal bool IsOfSemaphore => IsOfGroup && (Halves.GetElement(1) & SemaphoreBit) != 0;

    /// <summary>The service that granted a lock to a group.</summary>
    internal uint Service => (uint)Halves.GetElement(0);

    internal CacheTag Tag => IsOfGroup ? default : new(Service);

    internal LeaseId With(CacheTag tag) =>
        FromHalves(Halves.WithElement(0, (Halves.GetElement(0) & ~(ulong)uint.MaxValue) | tag.Bits));

    /// <summary>How many permits a lease of a group has. It is in the id, so that it outlives the memory of the
    /// service.</summary>
    internal int Permits => (int)(Halves.GetElement(1) >> PermitsAt);

    /// <summary>The id of a group that this one is the first of.</summary>
    internal LeaseId NewGroup(uint service, bool hasPermits)
    {
        var first = Halves.GetElement(0);
        var second = Halves.GetElement(1);
        var group = FromHalves(Vector128.Create(
            (first & ~(ulong)uint.MaxValue) | service, hasPermits ? SemaphoreBit : 0UL));
        return group.OfProcess((ushort)second);
    }

    /// <summary>The id of the same group, when another process speaks for it.</summary>
    internal LeaseId OfNextProcess(ushort process) =>
        OfProcess(process) == this ? OfProcess((ushort)(process ^ 1)) : OfProcess(process);

    internal LeaseId OfProcess(ushort process) => FromHalves(Halves.WithElement(
        1, (Halves.GetElement(1) & SemaphoreBit) | (process & (SemaphoreBit - 1))));

    /// <summary>Whether this is the id of one of a group.</summary>
    internal bool IsIn(LeaseId group) => !IsOfGroup && Halves.GetElement(0) == group.Halves.GetElement(0);

    private Vector128<ulong> Halves => Unsafe.BitCast<Guid, Vector128<ulong>>(_bits);

    /// <summary>A fresh id from the cryptographic generator of the system.</summary>
    public static LeaseId New()
    {
        while (true)
        {
            var id = new LeaseId(RandomBits.Next());
            if (!id.IsOfGroup && !id.IsNone)
            {
                return id;
            }
        }
    }

    /// <summary>Makes an id of 128 bits that the caller chose; for tests, simulations and wire formats.</summary>
    /// <param name="bits">The bits; all zero names no lease.</param>
    public static LeaseId FromBits(Guid bits) => new(bits);

    /// <summary>The id that this one becomes within a group.</summary>
    internal LeaseId In(LeaseId group, int permits) => FromHalves(Vector128.Create(
        group.Halves.GetElement(0),
        (Halves.GetElement(1) & ((1UL << PermitsAt) - 1)) | ((ulong)permits << PermitsAt)));

    private static LeaseId FromHalves(Vector128<ulong> halves) => new(Unsafe.BitCast<Vector128<ulong>, Guid>(halves));

    /// <summary>Reads what <see cref="Reveal"/> wrote.</summary>
    /// <param name="text">32 hexadecimal digits.</param>
    /// <param name="id">The id, when the answer is true.</param>
    public static bool TryParse(string? text, out LeaseId id)
    {
        var read = Guid.TryParseExact(text, "N", out var bits) && bits != Guid.Empty;
        id = read ? new LeaseId(bits) : default;
        return read;
    }

    /// <summary>The 128 bits, for wire formats.</summary>
    public Guid ToBits() => _bits;

    /// <summary>The secret as 32 hexadecimal digits.</summary>
    public string Reveal() => _bits.ToString("N");

    /// <summary>A text that hides the secret.</summary>
    public override string ToString() => IsNone ? "lease(none)" : "lease(secret)";
}
