using LockActors.Redis.Scripts;

namespace LockActors.Redis.Redlock;

/// <summary>All that one master stores for a lock, in a form that can be written to another master.</summary>
/// <param name="Value">The value of the lock's key; empty if the lock is free.</param>
/// <param name="Left">The key's remaining time.</param>
/// <param name="Fence">The lock's fence record; empty if there is none.</param>
/// <param name="FenceLeft">The remaining time of the fence record.</param>
internal sealed record LockReading(string Value, TimeSpan Left, string Fence, TimeSpan FenceLeft)
{
    /// <inheritdoc cref="LeaseScripts.Placeholder"/>
    public const string Placeholder = LeaseScripts.Placeholder;

    public static LockReading Free { get; } = new("", TimeSpan.Zero, "", TimeSpan.Zero);

    public bool IsFree => Value.Length == 0;

    /// <summary>Whether the key cannot be a lock, because it is not a string or has no expiry.</summary>
    public bool IsData { get; init; }

    /// <summary>Whether the key lasts for longer than <c>MaxTtl</c>.</summary>
    public bool IsOverlong { get; init; }

    /// <summary>Whether LockActors wrote the value, for this quorum or for another application.</summary>
    public bool IsLease => FenceRecord.Describes(Fence, Value);

    /// <summary>The part of the value that stays when a shared lease is renamed or upgraded.</summary>
    public string Identity => LeaseId.TryParse(Value, out _) ? Value[..FenceRecord.IdentityDigits] : Value;

    /// <summary>Whether the lease was written while the master had no vote.</summary>
    public bool IsMarked { get; init; }

    /// <summary>The value's own fence record if a copy has replaced it with a higher counter; otherwise empty.
    /// </summary>
    public string KeptFence { get; init; } = "";

    /// <summary>The holder journal of a shared lease, or null.</summary>
    public JournalReading? Journal { get; init; }

    /// <summary>Hides the values, which contain lease ids.</summary>
    public override string ToString() => IsFree ? "free" : $"held for {Left}";
}
