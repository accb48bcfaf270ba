using System.Runtime.InteropServices;

namespace LockActors.Engine;

/// <summary>Calls that wait for the lease store. One store call serves all that had arrived when it began.</summary>
internal struct CallsAwaitingStore<T>
{
    /// <summary>The waiting calls. The list is created for the first call, because most keys never have one.</summary>
    private List<T>? _all;
    private int _asked;

    public readonly bool Any => _all is { Count: > 0 };

    public readonly ReadOnlySpan<T> All => CollectionsMarshal.AsSpan(_all);

    public readonly ReadOnlySpan<T> Asked => All[.._asked];

    public void Add(in T call) => (_all ??= ListPool<T>.Rent()).Add(call);

    /// <summary>Adds a call that the last store call serves too.</summary>
    public void AddAsked(in T call) => _all!.Insert(_asked++, call);

    public void MarkAsked() => _asked = All.Length;

    public void RemoveAsked()
    {
        _all?.RemoveRange(0, _asked);
        _asked = 0;
        ListPool<T>.ReturnIfEmpty(ref _all);
    }

    public readonly void RemoveAll(Predicate<T> isServed) => _all?.RemoveAll(isServed);

    /// <summary>Removes and returns some calls, whether or not the last store call served them.</summary>
    public List<T> Take(Predicate<T> matches)
    {
        var taken = _all?.FindAll(matches) ?? [];
        _asked -= _all?.Take(_asked).Count(call => matches(call)) ?? 0;
        _all?.RemoveAll(matches);
        return taken;
    }

    /// <summary>Removes and returns the calls that the last store call served, or all calls.</summary>
    public T[] Take(bool all)
    {
        _asked = all ? All.Length : _asked;
        var taken = Asked.ToArray();
        RemoveAsked();
        return taken;
    }
}
