namespace LockActors.Bench.Overload;

/// <summary>One measurement that the process of a <see cref="Trial"/> is asked for.</summary>
/// <param name="Seconds">How long the load lasts; zero for a burst.</param>
/// <param name="Count">The keys of a burst, or the acquires a second. Zero lets each caller loop.</param>
/// <param name="Hangs">Whether a shard or silo hangs during the load.</param>
internal sealed record Step(double Seconds = 0, int Count = 0, bool Hangs = false);
