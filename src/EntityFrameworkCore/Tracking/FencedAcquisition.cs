using LockActors.Client;

namespace LockActors.EntityFrameworkCore;

/// <summary>One acquisition of a lock, whose fencing token a context checks.</summary>
internal sealed class FencedAcquisition(ILockHandle handle)
{
    private readonly HashSet<ILockHandle> _handles = [handle];

    public LockKey Key { get; } = handle.Key;

    public FencingToken Token { get; } = handle.TokenThatFences();

    /// <summary>Whether the application has released the handle. A loss does not count, because the holder may still be
    /// working. Other implementations of a handle cannot tell the two apart.</summary>
    public bool IsReleased => _handles.All(IsGivenUp);

    /// <summary>Whether a save has succeeded with this token.</summary>
    public bool HasSaved { get; set; }

    /// <summary>Whether a transaction began although the fence table had refused this token.</summary>
    public bool IsRefused { get; set; }

    /// <summary>The entities that were in navigations at the release, but not yet tracked. It is null until the context
    /// tracks an entity after the release.</summary>
    public HashSet<object>? UndetectedAtRelease { get; set; }

    /// <summary>The placeholders of the many-to-many links that were undetected at the same moment.</summary>
    public HashSet<object>? UndetectedLinksAtRelease { get; set; }

    /// <summary>Takes over the open handles of a fence with the same token, such as those of other readers or of an
    /// outer re-entrant acquire.</summary>
    public void Join(FencedAcquisition other) =>
        _handles.UnionWith(other._handles.Where(static one => !IsGivenUp(one)));

    private static bool IsGivenUp(ILockHandle handle) => handle is LockHandle { IsGivenUp: true };
}
