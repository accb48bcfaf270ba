namespace LockActors.Client;

/// <summary>The handle of the turn that goes on. One that is no longer reachable will never be released, so its lease
/// is not renewed for ever.</summary>
internal struct HandleReference
{
    /// <summary>A new weak reference for each lease is work for the garbage collector.</summary>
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

    /// <summary>The last turn is over.</summary>
    public void Clear()
    {
        _spare = _handle;
        _handle = null;
    }

    /// <summary>Whether the handle is gone. Asked before each renewal; only from the second on it can be yes, for
    /// short work may go on under a handle that its code does not mention again.</summary>
    public bool IsGone()
    {
        var isGone = _wasRenewed && !_handle!.TryGetTarget(out _);
        _wasRenewed = true;
        return isGone;
    }
}
