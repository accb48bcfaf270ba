namespace LockActors.Redis.Redlock;

/// <summary>A master cannot catch up, at least for now.</summary>
/// <param name="cause">The reason, for the log.</param>
internal sealed class CatchUpException(string cause) : Exception(cause)
{
    /// <summary>Whether nothing is wrong: another process copies the leases, or has done so.</summary>
    public bool IsSuperseded { get; init; }
}
