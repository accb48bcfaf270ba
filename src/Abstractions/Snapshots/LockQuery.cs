namespace LockActors;

/// <summary>The filters and paging options for listing locks.</summary>
public sealed partial record LockQuery
{
    /// <summary>The maximum value of <see cref="Limit"/>: 1,000.</summary>
    public const int MaxLimit = 1000;

    /// <summary>Lists only keys that start with this prefix. Default: all keys.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>Lists only keys after this one in ordinal order; pass the last key of the previous page. Default: from
    /// the start.</summary>
    public string After { get; init; } = "";

    /// <summary>The maximum number of locks to return. Default: 100; range: 1 to <see cref="MaxLimit"/>.</summary>
    public int Limit { get; init; } = 100;

    /// <summary>Lists only locks in this state. Default: any state.</summary>
    public LockState? State { get; init; }

    /// <summary>Lists only locks whose holder's name contains this text, ignoring case. Default: all locks.</summary>
    public string Holder { get; init; } = "";

    /// <summary>Lists only locks with a waiter whose name contains this text, ignoring case. The result includes those
    /// waiters. Default: all locks.</summary>
    public string Waiter { get; init; } = "";

    /// <summary>Lists only locks that have been held for at least this long. Default: all locks.</summary>
    public TimeSpan HeldLongerThan { get; init; }

    /// <summary>Whether to also return the total number of matching locks on all pages. Default: false.</summary>
    public bool Count { get; init; }

    /// <summary>Whether to also list the locks that other processes hold in the same Redis or lease file, and the keys
    /// of third-party Redis clients. This scans the store. Default: false, only the locks that this service
    /// knows.</summary>
    public bool IncludeStore { get; init; }

    /// <summary>Whether a prompt answer matters more than the locks of a slow silo.</summary>
    internal bool IsHealthCheck { get; init; }

    /// <summary>Whether a lock matches the query's filters, ignoring the filters on its key.</summary>
    /// <param name="found">The lock.</param>
    public bool Matches(LockSnapshot found)
    {
        ArgumentNullException.ThrowIfNull(found);
        return (State is not { } state || found.State == state)
            && (Holder.Length == 0
                || (found.Holder?.Name.Contains(Holder, StringComparison.OrdinalIgnoreCase) ?? false))
            && (Waiter.Length == 0 || found.Waiters.Any(Names))
            && (HeldLongerThan <= TimeSpan.Zero || found.Holder?.HeldFor >= HeldLongerThan);
    }

    /// <summary>Whether a waiter's name matches the waiter filter.</summary>
    internal bool Names(WaiterSnapshot waiter) => waiter.Name.Contains(Waiter, StringComparison.OrdinalIgnoreCase);

    /// <summary>Validates the query. Returns the violated limit, or null if the query is valid.</summary>
    public LimitViolation? Check() => this switch
    {
        { Limit: < 1 or > MaxLimit } => new("limit", $"limit is {Limit}; it must be 1 to {MaxLimit}."),
        { Prefix.Length: > LockKey.MaxLength } =>
            new("prefix", $"prefix has {Prefix.Length} characters; the limit is {LockKey.MaxLength}."),
        { After.Length: > LockKey.MaxLength } =>
            new("after", $"after has {After.Length} characters; the limit is {LockKey.MaxLength}."),
        { Holder.Length: > HolderName.MaxLength } =>
            new("holder", $"holder has {Holder.Length} characters; the limit is {HolderName.MaxLength}."),
        { Waiter.Length: > HolderName.MaxLength } =>
            new("waiter", $"waiter has {Waiter.Length} characters; the limit is {HolderName.MaxLength}."),
        _ => null,
    };
}
