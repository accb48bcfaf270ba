using System.Text.Json.Serialization;
using LockActors.Engine;

namespace LockActors.Sqlite;

/// <summary>A lease in a <see cref="LockRow"/>.</summary>
internal sealed class StoredLease
{
    public required Guid Id { get; set; }

    public required MonotonicInterval Term { get; set; }

    public required Guid Request { get; set; }

    public string? Holder { get; set; }

    public Guid Scope { get; set; }

    public bool IsReentered { get; set; }

    /// <summary>The number of permits of a semaphore lease; otherwise 0.</summary>
    public int Permits { get; set; }

    /// <summary>See <see cref="StoredLimit.Mixes"/>. A process that does not know this field drops it when it writes
    /// the row.</summary>
    public bool MixesLimits { get; set; }

    /// <summary>The version of its holders in the <see cref="JournalTable"/>, or 0 if it has none there. A process
    /// without journals drops it when it writes the row.</summary>
    public long JournalVersion { get; set; }

    [JsonIgnore]
    public LeaseId Lease => LeaseId.FromBits(Id);

    public static StoredLease Of(in StoreEffect effect, int permits, TimeSpan now) => new()
    {
        Id = effect.Lease.ToBits(),
        Term = new(now, effect.Ttl),
        Request = effect.Request.Value,
        Holder = effect.Holder.IsNone ? null : effect.Holder.Value,
        Scope = effect.ReentrancyScope.ToBits(),
        Permits = permits,
        MixesLimits = effect.MixesLimits,
        JournalVersion = effect.Journal?.Version ?? 0,
    };

    public RestoredLease Describe(long token, int block, TimeSpan now) => new()
    {
        Lease = Lease,
        Token = new(token),
        TokenBlock = block,
        Holder = HolderName.TryParse(Holder, out var holder, out _) ? holder : default,
        ReentrancyScope = ReentrancyScope.FromBits(Scope),
        Request = new(Request),
        IsReentered = IsReentered,
        Left = Term.Left(now),
    };
}
