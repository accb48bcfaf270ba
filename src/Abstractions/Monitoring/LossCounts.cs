namespace LockActors.Monitoring;

/// <summary>Counts the leases that ended without being released by their holder.</summary>
/// <param name="Expired">Leases that expired because they were not renewed.</param>
/// <param name="Lost">Leases that disappeared from the lease store.</param>
/// <param name="Revoked">Leases that an operator revoked.</param>
public sealed record LossCounts(long Expired, long Lost, long Revoked)
{
    /// <summary>The sum of expired, lost and revoked leases.</summary>
    public long Total => Expired + Lost + Revoked;
}
