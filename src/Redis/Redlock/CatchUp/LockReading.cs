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

    private const int IdentityDigits = 16;

    public static LockReading Free { get; } = new("", TimeSpan.Zero, "", TimeSpan.Zero);

    public bool IsFree => Value.Length == 0;

    /// <summary>The part of the value that stays when a shared lease is renamed or upgraded.</summary>
    public string Identity => LeaseId.TryParse(Value, out _) ? Value[..IdentityDigits] : Value;

    /// <summary>Whether the lease was written while the master had no vote.</summary>
    public bool IsMarked { get; init; }

    /// <summary>The holder journal of a shared lease, or null.</summary>
    public JournalReading? Journal { get; init; }

    /// <summary>Hides the values, which contain lease ids.</summary>
    public override string ToString() => IsFree ? "free" : $"held for {Left}";
}
