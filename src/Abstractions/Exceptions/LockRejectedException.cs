namespace LockActors;

/// <summary>Thrown when a request violates a limit of the service or the caller is not authorized. Nothing was changed.
/// A retry can only succeed if <see cref="LimitViolation.MayPass"/> is true.</summary>
/// <param name="key">The lock key.</param>
/// <param name="violation">The violated limit.</param>
public sealed class LockRejectedException(LockKey key, LimitViolation violation)
    : LockException(key, violation?.Message ?? throw new ArgumentNullException(nameof(violation)))
{
    /// <summary>The limit that the request violated.</summary>
    public LimitViolation Violation { get => field ?? new(Received?.Field ?? "", Message); } = violation;
}
