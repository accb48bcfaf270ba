namespace LockActors.Engine;

/// <summary>The limit that a store keeps for a semaphore, from the point of view of one lease. It is fixed while any
/// lease has a holder that does not allow mixed limits. Otherwise it stays as it was, because a process that does not
/// support mixed limits always compares it with its own.</summary>
/// <param name="Value">The stored limit.</param>
/// <param name="IsFixedByOthers">Whether another lease fixes it.</param>
/// <param name="Mixes">Whether this lease leaves the limit open, because its holders allow mixed limits.</param>
internal readonly record struct StoredLimit(int Value, bool IsFixedByOthers, bool Mixes = false)
{
    /// <summary>Whether a new lease is refused for its limit.</summary>
    public bool Refuses(in StoreEffect placing) => IsFixedByOthers && !placing.MixesLimits && placing.Limit != Value;

    /// <summary>The state after an extension has reported the limit of its holders.</summary>
    public StoredLimit After(in StoreEffect extension)
    {
        var value = extension.HoldersLimit > 0 && !IsFixedByOthers ? extension.HoldersLimit : Value;
        return new(value, IsFixedByOthers, extension.HoldersLimit == 0 ? Mixes : extension.HoldersLimit != value);
    }

    /// <summary>The limit that the permits of an extension must fit.</summary>
    public int For(in StoreEffect extension) => extension.Limit == 0 ? Value
        : extension.MixesLimits || (Mixes && !IsFixedByOthers) ? extension.Limit
        : Math.Min(extension.Limit, Value);
}
