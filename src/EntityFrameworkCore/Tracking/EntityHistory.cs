namespace LockActors.EntityFrameworkCore;

/// <summary>The locks that an entity depends on.</summary>
internal sealed class EntityHistory
{
    /// <summary>For each lock, the token under which the entity was last read or saved.</summary>
    public Dictionary<LockKey, FencingToken> ReadUnder { get; } = [];

    /// <summary>For each lock, the earlier token under which the entity got a change that is still unsaved.</summary>
    public Dictionary<LockKey, FencingToken> ChangedUnder { get; } = [];

    /// <summary>For each lock, the earlier token under which this many-to-many link may have been added or removed. It
    /// is checked only if a linked entity has changed, because the link may also be work for the next lock.</summary>
    public Dictionary<LockKey, FencingToken> LinkedUnder { get; } = [];

    /// <summary>For each lock, the token under which a reload last found the row changed or deleted. It is recorded
    /// only while a link is unsaved.</summary>
    public Dictionary<LockKey, FencingToken> FoundChangedUnder { get; } = [];

    /// <summary>The acquisitions that were released before the application gave the entity to the context.</summary>
    public FencedAcquisition[] TrackedAfter { get; set; } = [];

    /// <summary>The acquisitions whose work was saved and released before the entity was queried or added.</summary>
    public FencedAcquisition[] IndependentOf { get; set; } = [];

    /// <summary>Whether the entity is in a navigation, where the context has yet to find it.</summary>
    public bool IsUndetected { get; set; }

    /// <summary>The lock whose last reload had to leave out the entity's JSON arrays, or null.</summary>
    public LockKey? JsonArraysStaleUnder { get; set; }
}
