namespace LockActors.Engine;

/// <summary>The try-acquires that are refused if a store call finds the lock taken. A try that arrived after the call
/// began is not among them, because the lock may have been released meanwhile. Nor is one that asks for another mode or
/// fewer permits, or has a higher limit.</summary>
/// <param name="LastNumber">The number of the last request that had arrived when the call began.</param>
/// <param name="Asked">The request that the store was asked for; null if the call concerns every request.</param>
internal readonly record struct RefusableTryAcquires(long LastNumber, LockRequest? Asked)
{
    /// <summary>For a call whose reply refuses no try-acquire, such as a claim. A verification then follows.</summary>
    public static RefusableTryAcquires None => default;

    public bool Covers(Waiter waiter) => waiter.Number <= LastNumber
        && (Asked is null || (waiter.Request.Mode == Asked.Mode && waiter.Request.Permits >= Asked.Permits
            && waiter.Request.Limit <= Asked.Limit));
}
