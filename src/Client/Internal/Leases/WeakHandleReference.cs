namespace LockActors.Client;

/// <summary>A weak reference to the current holder's handle. An unreachable handle will never be released, so this
/// keeps its lease from being renewed forever.</summary>
internal struct WeakHandleReference
{
    /// <summary>Reused, because allocating a weak reference for each lease burdens the garbage collector.</summary>
    [ThreadStatic]
    private static WeakReference<LockHandle>? _spare;

    private WeakReference<LockHandle>? _handle;
    private bool _wasRenewed;

    public LockHandle Set(LockHandle handle)
    {
        if (_handle is null)
        {
            _handle = _spare ?? new(handle);
            _spare = null;
        }

        _handle.SetTarget(handle);
        _wasRenewed = false;
        return handle;
    }

    /// <summary>Call when the last holder is done.</summary>
    public void Clear()
    {
        _spare = _handle;
        _handle = null;
    }

    /// <summary>Whether the handle was garbage collected. It is checked before each renewal, but never true for the
    /// first one: short work may still be running under a handle that its code no longer references.</summary>
    public bool IsCollected()
    {
        var isCollected = _wasRenewed && !_handle!.TryGetTarget(out _);
        _wasRenewed = true;
        return isCollected;
    }
}
