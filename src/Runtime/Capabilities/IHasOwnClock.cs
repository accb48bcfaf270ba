namespace LockActors;

/// <summary>A lock service whose replies may count from another clock than the application's.</summary>
internal interface IHasOwnClock
{
    /// <summary>The clock that its callers must use; null if it is the application's.</summary>
    TimeProvider? OwnClock { get; }
}
