namespace LockActors.Models.CatchUp;

/// <summary>What one Redis master stores about the key.</summary>
/// <param name="Counter">The fencing counter.</param>
/// <param name="IsYoung">Whether it has restarted, and has neither been admitted nor waited for <c>MaxTtl</c>.</param>
/// <param name="Uptime">The ticks since a young master restarted, up to <c>MaxTtl</c>.</param>
/// <param name="Marks">The leases that were written behind, copied or removed while it was young, and the tombstones
/// that it got as a voter.</param>
/// <param name="IsPinned">Whether its value has voted for a renewal while it was young.</param>
internal readonly record struct Master(
    Entry Entry, byte Counter, bool IsYoung, byte Uptime, Identities Marks, bool IsPinned)
{
    public Value Value => Entry.Value;

    /// <summary>Whether a young master has had its value since before the restart.</summary>
    public bool HasKeptValue => !Entry.IsEmpty && !Marks.Contains(Value);

    public bool HasTombstone(Value lease) => Marks.Contains(lease) && !Entry.HasIdentityOf(lease);

    /// <summary>Replaces the entry. The pin stays only with the same lease.</summary>
    public Master Storing(Entry entry) =>
        this with { Entry = entry, IsPinned = IsPinned && Entry.HasIdentityOf(entry.Value) };

    public Master RaisedTo(byte counter) => this with { Counter = Math.Max(Counter, counter) };

    public Master Marking(Value lease) => IsYoung ? WithMark(lease) : this;

    public Master WithMark(Value lease) => this with { Marks = Marks | lease.Identity() };

    /// <summary>The master once it may vote, when its pin no longer matters.</summary>
    /// <param name="keepsMarks">Whether the search has repairs. Nothing else reads the marks of a voter.</param>
    public Master AsVoter(bool keepsMarks) =>
        new() { Entry = Entry, Counter = Counter, Marks = keepsMarks ? Marks : default };
}
