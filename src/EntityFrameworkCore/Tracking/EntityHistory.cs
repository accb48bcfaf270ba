namespace LockActors.EntityFrameworkCore;

/// <summary>The locks that an entity depends on.</summary>
internal sealed class EntityHistory
{
    /// <summary>For each lock, the token under which the entity was last read or saved.</summary>
    public Dictionary<LockKey, FencingToken> ReadUnder { get; } = [];

    /// <summary>For each lock, the earlier token under which the entity got a change that is still unsaved.</summary>
    public Dictionary<LockKey, FencingToken> ChangedUnder { get; } = [];

    /// <summary>The acquisitions that were released before the application gave the entity to the context.</summary>
    public FencedAcquisition[] TrackedAfter { get; set; } = [];

    /// <summary>The acquisitions whose work was saved and released before the entity was queried or added.</summary>
    public FencedAcquisition[] IndependentOf { get; set; } = [];

    /// <summary>Whether the entity is in a navigation, where the context has yet to find it.</summary>
    public bool IsUndetected { get; set; }

    /// <summary>The lock whose last reload had to leave out the entity's JSON arrays, or null.</summary>
    public LockKey? JsonArraysStaleUnder { get; set; }
}
