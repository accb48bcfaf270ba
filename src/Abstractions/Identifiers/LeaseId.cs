using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace LockActors;

/// <summary>The secret id of a lease: 128 random bits, which are also the value of the lock's key in Redis. Anyone who
/// knows it can renew and release the lease.</summary>
/// <remarks><see cref="ToString"/> hides the value so that it is not logged by accident; <see cref="Reveal"/> returns
/// it.</remarks>
public readonly record struct LeaseId
{
    private const ulong SemaphoreBit = 0x8000;
    private const int PermitsAt = 56;

    private readonly Guid _bits;

    private LeaseId(Guid bits) => _bits = bits;

    /// <summary>Whether this is the default value, which identifies no lease.</summary>
    public bool IsNone => _bits == Guid.Empty;

    /// <summary>Whether this id names the stored lease that several holders share.</summary>
    /// <remarks>The holders' own ids share its first half, which starts with the id of the granting service. Its second
    /// half is small: a semaphore bit, and a number that identifies the process that maintains the lease.</remarks>
    internal bool IsOfGroup => !IsNone && Halves.GetElement(1) <= ushort.MaxValue;

    /// <summary>Whether this is the group id of a semaphore rather than of a read lock.</summary>
    internal bool IsOfSemaphore => IsOfGroup && (Halves.GetElement(1) & SemaphoreBit) != 0;

    /// <summary>The id of the service that granted the lock to the group.</summary>
    internal uint Service => (uint)Halves.GetElement(0);

    internal CacheTag Tag => IsOfGroup ? default : new(Service);

    internal LeaseId With(CacheTag tag) =>
        FromHalves(Halves.WithElement(0, (Halves.GetElement(0) & ~(ulong)uint.MaxValue) | tag.Bits));

    /// <summary>The number of permits of a group member's lease. It is encoded in the id so that it survives a restart
    /// of the service.</summary>
    internal int Permits => (int)(Halves.GetElement(1) >> PermitsAt);

    /// <summary>Derives the id of a new group whose first member is this lease.</summary>
    internal LeaseId NewGroup(uint service, bool hasPermits)
    {
        var first = Halves.GetElement(0);
        var second = Halves.GetElement(1);
        var group = FromHalves(Vector128.Create(
            (first & ~(ulong)uint.MaxValue) | service, hasPermits ? SemaphoreBit : 0UL));
        return group.OfProcess((ushort)second);
    }

    /// <summary>Returns a different id for the same group, for when another process takes it over.</summary>
    internal LeaseId OfNextProcess(ushort process) =>
        OfProcess(process) == this ? OfProcess((ushort)(process ^ 1)) : OfProcess(process);

    internal LeaseId OfProcess(ushort process) => FromHalves(Halves.WithElement(
        1, (Halves.GetElement(1) & SemaphoreBit) | (process & (SemaphoreBit - 1))));

    /// <summary>Whether this id belongs to a member of the group.</summary>
    internal bool IsIn(LeaseId group) => !IsOfGroup && Halves.GetElement(0) == group.Halves.GetElement(0);

    /// <summary>Whether this id names the same shared lease as another, whichever process maintains it.</summary>
    internal bool IsSameGroup(LeaseId group) => IsOfGroup && Halves.GetElement(0) == group.Halves.GetElement(0);

    /// <summary>Another id of the same kind, for a lease that has not been granted under this one.</summary>
    internal LeaseId Next() => IsOfGroup
        ? OfProcess((ushort)(Halves.GetElement(1) + 1))
        : FromHalves(Halves.WithElement(1, Halves.GetElement(1) + 1));

    /// <summary>Another id of the same kind and tag, for a grant whose first write has failed.</summary>
    /// <param name="sharesReaders">Whether the store keeps several shared leases for a lock. It tells by the first half
    /// of their ids that both writes are for one. Otherwise that half changes too, because a Redlock master may have
    /// marked it as removed, and would refuse to get a copy of the lease.</param>
    internal LeaseId ForRewrite(bool sharesReaders) =>
        sharesReaders ? Next() : FromHalves(Next().Halves + Vector128.Create(1UL << 32, 0));

    private Vector128<ulong> Halves => Unsafe.BitCast<Guid, Vector128<ulong>>(_bits);

    /// <summary>Creates a random lease id with the system's cryptographic generator.</summary>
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

    /// <summary>Creates a lease id from the given 128 bits, for tests, simulations and wire formats.</summary>
    /// <param name="bits">The bits; all zero means no lease.</param>
    public static LeaseId FromBits(Guid bits) => new(bits);

    /// <summary>Returns the id that this lease has as a member of a group.</summary>
    internal LeaseId In(LeaseId group, int permits) => FromHalves(Vector128.Create(
        group.Halves.GetElement(0),
        (Halves.GetElement(1) & ((1UL << PermitsAt) - 1)) | ((ulong)permits << PermitsAt)));

    private static LeaseId FromHalves(Vector128<ulong> halves) => new(Unsafe.BitCast<Vector128<ulong>, Guid>(halves));

    /// <summary>Tries to parse a lease id in the format of <see cref="Reveal"/>.</summary>
    /// <param name="text">32 hexadecimal digits.</param>
    /// <param name="id">The lease id, if the method returns true.</param>
    public static bool TryParse(string? text, out LeaseId id)
    {
        var read = Guid.TryParseExact(text, "N", out var bits) && bits != Guid.Empty;
        id = read ? new LeaseId(bits) : default;
        return read;
    }

    /// <summary>Returns the 128 bits of the id, for wire formats.</summary>
    public Guid ToBits() => _bits;

    /// <summary>Returns the secret lease id as 32 hexadecimal digits.</summary>
    public string Reveal() => _bits.ToString("N");

    /// <summary>Returns a placeholder that does not reveal the secret.</summary>
    public override string ToString() => IsNone ? "lease(none)" : "lease(secret)";
}
