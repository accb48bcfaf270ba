using System.Runtime.InteropServices;

namespace LockActors.Engine;

/// <summary>Calls that wait for the lease store. One answer of it serves all that had come when it was asked.</summary>
internal struct Pending<T>
{
    /// <summary>Made for the first one: most keys never have any.</summary>
    private List<T>? _all;
    private int _asked;

    public readonly bool Any => _all is { Count: > 0 };

    public readonly ReadOnlySpan<T> All => CollectionsMarshal.AsSpan(_all);

    public readonly ReadOnlySpan<T> Asked => All[.._asked];

    public void Add(in T call) => (_all ??= ListPool<T>.Rent()).Add(call);

    public void MarkAsked() => _asked = All.Length;

    public void RemoveAsked()
    {
        _all?.RemoveRange(0, _asked);
        _asked = 0;
        ListPool<T>.ReturnIfEmpty(ref _all);
    }

    public readonly void RemoveAll(Predicate<T> isServed) => _all?.RemoveAll(isServed);

    /// <summary>Removes the ones that were asked for, or all.</summary>
    public T[] Take(bool all)
    {
        _asked = all ? All.Length : _asked;
        var taken = Asked.ToArray();
        RemoveAsked();
        return taken;
    }
}
