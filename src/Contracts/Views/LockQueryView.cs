using System.ComponentModel;

namespace LockActors.Contracts;

/// <summary>The serializable form of <see cref="LockQuery"/>, for listing the locks of a silo.</summary>
[GenerateSerializer, Immutable]
[Alias("LockActors.LockQueryView")]
public sealed record LockQueryView
{
    /// <summary>Lists only keys that start with this prefix.</summary>
    [Id(0)]
    public string Prefix { get; init; } = "";

    /// <summary>Lists only keys after this one in ordinal order.</summary>
    [Id(1)]
    public string After { get; init; } = "";

    /// <summary>The maximum number of locks to return.</summary>
    [Id(2)]
    public int Limit { get; init; }

    /// <summary>Lists only locks in this state.</summary>
    [Id(3)]
    public LockState? State { get; init; }

    /// <summary>Lists only locks whose holder's name contains this text.</summary>
    [Id(4)]
    public string Holder { get; init; } = "";

    /// <summary>Obsolete. The former name of <see cref="Holder"/>.</summary>
    [Obsolete("Use Holder.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Owner
    {
        get => Holder;
        init => Holder = value;
    }

    /// <summary>Lists only locks that have been held for at least this long.</summary>
    [Id(5)]
    public TimeSpan HeldLongerThan { get; init; }

    /// <summary>Whether to also return the total number of matching locks.</summary>
    [Id(6)]
    public bool Count { get; init; }

    /// <summary>Lists only locks with a waiter whose name contains this text.</summary>
    [Id(7)]
    public string Waiter { get; init; } = "";

    /// <summary>Converts a query to its serializable form.</summary>
    /// <param name="query">The query.</param>
    public static LockQueryView Of(LockQuery query)
    {
        ArgumentNullException.ThrowIfNull(query);
        return new LockQueryView
        {
            Prefix = query.Prefix,
            After = query.After,
            Limit = query.Limit,
            State = query.State,
            Holder = query.Holder,
            HeldLongerThan = query.HeldLongerThan,
            Count = query.Count,
            Waiter = query.Waiter,
        };
    }

    /// <summary>Converts this serializable form back to a query.</summary>
    public LockQuery ToQuery() => new()
    {
        Prefix = Prefix,
        After = After,
        Limit = Limit,
        State = State,
        Holder = Holder,
        HeldLongerThan = HeldLongerThan,
        Count = Count,
        Waiter = Waiter ?? "",
    };
}
