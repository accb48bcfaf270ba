namespace LockActors;

/// <summary>Thrown when an internal invariant is violated, which indicates a bug. It is not used for invalid input or
/// network failures.</summary>
/// <param name="statement">The condition that was false.</param>
public sealed class InvariantViolationException(string statement)
    : InvalidOperationException($"Invariant violated: {statement}");
