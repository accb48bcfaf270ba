using System.ComponentModel;

namespace LockActors.Engine;

/// <summary>The time of a command. A <see cref="LockMachine"/> never reads a clock, so its caller passes this
/// in.</summary>
/// <param name="Monotonic">The monotonic clock, for deadlines. It must not go back between commands.</param>
/// <param name="UnixMicroseconds">The wall clock, for fencing tokens and for display.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Moment(TimeSpan Monotonic, long UnixMicroseconds);
