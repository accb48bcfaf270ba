namespace LockActors.Engine;

/// <summary>The grant that a confirmation is for. Its lease id names it, unless the holds of a scope share that id.
/// </summary>
/// <param name="Hold">The request of the hold. It is null for a caller that names none, and confirms all holds, and
/// the default id for a caller that only claims the lease.</param>
internal readonly record struct Confirmation(RequestId? Hold);
