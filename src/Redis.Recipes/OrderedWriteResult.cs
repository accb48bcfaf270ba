namespace LockActors.Redis.Recipes;

/// <summary>The result of a <see cref="FencedWrite"/> or a <see cref="TimestampedWrite"/>.</summary>
/// <param name="IsWritten">Whether the value was written. It is false if a newer value is stored.</param>
/// <param name="Order">The token or timestamp that is stored now.</param>
public readonly record struct OrderedWriteResult(bool IsWritten, long Order);
