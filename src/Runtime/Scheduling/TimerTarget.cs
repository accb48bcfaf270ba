namespace LockActors;

/// <summary>The reference from a timer to the object that it calls. It is weak while that object has no work, so the
/// timer can stay set without keeping a stopped client or silo alive. Stopping the timer instead would wake the timer
/// thread for every uncontended acquire.</summary>
internal sealed class TimerTarget<T>(T target)
    where T : class
{
    private readonly WeakReference<T> _weak = new(target);
    private T? _strong;

    /// <summary>The object, or null if it has been collected.</summary>
    public T? Value => _strong ?? (_weak.TryGetTarget(out var alive) ? alive : null);

    public void KeepAlive(bool hasWork) => _strong = hasWork ? Value : null;
}
