namespace LockActors.Simulation.Swarm;

/// <summary>The value of a key in a <see cref="SimulatedRedis"/>.</summary>
/// <param name="ExpiresAt">The last millisecond in which it exists, on the server's clock; 0 if it never expires.
/// </param>
internal readonly record struct StoredKey(string Value, long ExpiresAt)
{
    public bool ExistsAt(long now) => ExpiresAt == 0 || now <= ExpiresAt;
}
