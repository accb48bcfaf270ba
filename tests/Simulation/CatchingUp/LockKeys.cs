using LockActors.Redis;

namespace LockActors.Simulation.CatchingUp;

/// <summary>The Redis keys of one lock on one master. Only the lock's own key expires.</summary>
internal sealed record LockKeys(Simulator Simulator, TimeSpan MaxTtl)
{
    /// <summary>Stands for the value of a key that is no string.</summary>
    public const string Data = "?";

    private string _value = "";

    /// <summary>The value of the lock's key; empty if the lock is free.</summary>
    public string Value => Simulator.Now < ExpiresAt ? _value : "";

    public TimeSpan ExpiresAt { get; private set; }

    public TimeSpan Left => IsFree ? TimeSpan.Zero : ExpiresAt - Simulator.Now;

    public bool IsFree => Value.Length == 0;

    /// <summary>The version of the value's holder journal; 0 if it has none.</summary>
    public long Version { get; set; }

    /// <summary>The fence record, which is a counter that may be followed by a description of a lease.</summary>
    public string Fence
    {
        get;
        set => (field, Counter) = (value, FenceRecord.TokenOf(value).Value);
    } = "";

    public long Counter { get; private set; }

    /// <summary>The identities that were written or removed while the master was young, the latest first.</summary>
    public string[] Marks { get; set; } = [];

    /// <summary>The identity for whose renewal the master has voted while it was young, or null.</summary>
    public string? Counted { get; set; }

    /// <summary>The last record that a copied counter has replaced while the lock had its lease; empty if none.
    /// </summary>
    public string KeptFence { get; set; } = "";

    /// <summary>Whether a copy, a repair or a write-behind has stored the value. Only the checker reads it.</summary>
    public bool IsFromCatchUp { get; set; }

    /// <summary>Whether another application has stored the value. Only the checker reads it.</summary>
    public bool IsForeign { get; set; }

    /// <summary>Whether the record has more than the one token of a simulated lease, which reads as another process's
    /// claim.</summary>
    public bool IsClaimed => !FenceRecord.IsBareCounter(Fence) && !HasFirstToken(Counter);

    public bool Has(string lease) => LeaseNames.IdentityOf(Value) == LeaseNames.IdentityOf(lease);

    public bool IsMarked(string lease) => Marks.Contains(LeaseNames.IdentityOf(lease));

    public bool HasFirstToken(long token) => Fence.Split('|') is [_, var first, ..] && first == $"{token}";

    /// <summary>The marks with that of a lease, which may push out the oldest.</summary>
    /// <param name="keepsHeld">Whether the mark of the lock's value is repeated, so that it stays.</param>
    public string[] MarksWith(string lease, bool keepsHeld = true) => IsMarked(lease)
        ? Marks
        : [LeaseNames.IdentityOf(lease), .. Marks.Where(Has).Take(keepsHeld ? 1 : 0).Concat(Marks).Take(3)];

    public void Set(string value, TimeSpan ttl, long version)
    {
        IsFromCatchUp &= Has(value);
        IsForeign &= Has(value);
        (_value, ExpiresAt, Version) = (value, Simulator.Now + ttl, version);
    }

    public void Delete() => Set("", TimeSpan.Zero, version: 0);

    /// <summary>Replaces the fence record with one that has a higher counter, or that completes a copied counter.
    /// </summary>
    public void Raise(string fence) =>
        Fence = FenceRecord.TokenOf(fence).Value > Counter || FenceRecord.TokensOf(fence) == Fence ? fence : Fence;

    public override string ToString() =>
        $"{(IsFree ? "free" : $"{LeaseNames.Short(Value)} for {Left.TotalSeconds:0.000} s")}, counter {Counter}";
}
