namespace LockActors.Redis.Redlock;

/// <summary>A fence record or a high-water mark on one master.</summary>
/// <param name="Name">The name of its key.</param>
/// <param name="Left">Its remaining time; null if it does not expire.</param>
internal sealed record CounterReading(string Name, string Text, TimeSpan? Left);
