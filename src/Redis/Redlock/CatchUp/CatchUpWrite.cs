namespace LockActors.Redis.Redlock;

/// <summary>A change of one lock on a master that is catching up. <c>write_lock</c> in <c>catch-up.lua</c> states when
/// it is refused.</summary>
/// <param name="Name">The name of the lock's key.</param>
/// <param name="Seen">What the master had before the other masters were read.</param>
/// <param name="Wanted">What it must have: a lease, a placeholder or nothing.</param>
internal sealed record CatchUpWrite(string Name, LockReading Seen, LockReading Wanted);
