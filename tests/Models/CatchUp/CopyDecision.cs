namespace LockActors.Models.CatchUp;

/// <summary>Decides what a copier writes to its target, after it has read the sources.</summary>
/// <remarks>A compare-and-set succeeds only if the target is as it was read. So the decision is made on the target as
/// it is at the write, and a failed compare-and-set is the same as a retry.</remarks>
internal sealed class CopyDecision(Configuration configuration)
{
    public const string Copies = "copies the lease";
    public const string Raises = "raises the target's lease";
    public const string Deletes = "deletes the target's value";
    public const string Blocks = "writes a placeholder";
    public const string Leaves = "leaves the key";
    public const string Fails = "fails";

    /// <returns>What the copier does, and the target afterwards.</returns>
    public (string Action, Master Target) Decide(Copier copier, Master target)
    {
        var seen = configuration.Has(CatchUpRule.CompareAndSet) ? target : copier.StaleTarget;
        var isForeign = seen.Value == Value.Foreign && configuration.Has(CatchUpRule.CopySparesForeignValue);
        var isRemovable = !isForeign && (!seen.IsPinned || !configuration.Has(CatchUpRule.PinnedValueStays));
        if (copier.Suspects == Identities.None)
        {
            return !seen.Entry.IsEmpty && isRemovable && !copier.OnSources.Contains(seen.Value)
                ? (Deletes, target.Storing(default))
                : (Leaves, target);
        }

        var suspects = copier.Sources.Map(entry => copier.Suspects.Contains(entry.Value) ? entry : default);
        var merged = Merge(suspects);
        if (LeaseToCopy(suspects, seen) is { } lease)
        {
            var raised = target.RaisedTo(copier.Counter);
            var copy = merged with { Value = lease };
            if (seen.Value == lease)
            {
                return (Raises, raised.Storing(copy.RaisedTo(seen.Entry)));
            }

            var isRefused = seen.HasTombstone(lease) && configuration.Has(CatchUpRule.CopyChecksTombstone);
            if (isRemovable && !isRefused)
            {
                return (Copies, raised.Storing(copy).Marking(lease));
            }

            if (isRefused && !configuration.Has(CatchUpRule.PlaceholderDespiteTombstone))
            {
                return (Leaves, target);
            }
        }

        if (isForeign)
        {
            return (configuration.Has(CatchUpRule.MissingPlaceholderFailsCopy) ? Fails : Leaves, target);
        }

        return configuration.Has(CatchUpRule.Placeholder) ? (Blocks, Block(target, merged.Left)) : (Leaves, target);
    }

    private Master Block(Master target, byte left)
    {
        var own = configuration.Has(CatchUpRule.PlaceholderOutlastsTarget) ? target.Entry.Left : default;
        var blocked = target.Storing(new Entry(Value.Placeholder, Math.Max(left, own), Version: 0));
        return blocked with { IsPinned = target.IsPinned && configuration.Has(CatchUpRule.PlaceholderInheritsPin) };
    }

    /// <summary>Finds the suspect that is on a majority, or the only suspect if the target has kept it.</summary>
    private Value? LeaseToCopy(Two<Entry> suspects, Master target)
    {
        var (first, second) = (suspects.First.Value, suspects.Second.Value);
        if (first == second || ((first == Value.None || second == Value.None)
            && !configuration.Has(CatchUpRule.CopyNeedsMajority)))
        {
            return first == Value.None ? second : first;
        }

        var isKept = target.HasKeptValue || !configuration.Has(CatchUpRule.MinorityLeaseMustBeKept);
        return isKept && Agrees(suspects.First) && Agrees(suspects.Second) ? target.Value : null;

        bool Agrees(Entry suspect) => suspect.IsEmpty || (configuration.Has(CatchUpRule.MinorityLeaseHasOneName)
            ? suspect.Value == target.Value
            : suspect.HasIdentityOf(target.Value));
    }

    /// <summary>Combines the remaining times and the journal versions of the suspects.</summary>
    private Entry Merge(Two<Entry> suspects)
    {
        var (first, second) = suspects;
        var highest = first.RaisedTo(second);
        return first.IsEmpty || second.IsEmpty ? highest : highest with
        {
            Left = configuration.Has(CatchUpRule.LongestTime) ? highest.Left : Math.Min(first.Left, second.Left),
            Version = configuration.Has(CatchUpRule.HighestJournal)
                ? highest.Version
                : Math.Min(first.Version, second.Version),
        };
    }
}
