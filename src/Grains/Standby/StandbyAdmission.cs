using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Decides whether this silo may serve a key without its grain. Each reason for a refusal completes the
/// sentence "There are no standbys, because".</summary>
internal sealed class StandbyAdmission(
    IServiceProvider services,
    LockGrainServices silo,
    PeerSilos peers,
    OutdatedSilos outdated,
    DataLossGuard dataLoss,
    StoreMismatches mismatches,
    StandbyCallFilter filter,
    StandbyReferences references)
{
    private readonly bool _isEnabled = StandbyOptions.AreEnabled(services);

    public bool MayServe => WhyRefusedHere is null;

    /// <summary>Whether the store excludes the holders of all silos and has all of their leases, and every silo
    /// respects what a standby writes. It also applies to the waiters that a standby has already queued.</summary>
    public bool MayGrant => WhyUnsafe is null;

    /// <summary>Why this silo or another responsive one refuses to be a standby now; null if none is known to.
    /// </summary>
    public string? WhyNotInCluster =>
        WhyRefusedHere ?? (peers.Refusing is { } other ? $"silo {other.Endpoint} refuses to be one" : null);

    /// <summary>Why no standby could serve the keys of the next silo that fails; null if one could.</summary>
    public string? WhyNotReady => WhyRefusedHere
        ?? (peers.Active.Any() ? null : "no other silo has lock grains")
        ?? WhyStoreIsUnverified(peers.Active.FirstOrDefault(other => !peers.SharesStoreWith(other)));

    /// <summary>Whether standbys are enabled, and have the lease store that they need.</summary>
    public bool IsConfigured => _isEnabled && silo.Table.Store.IsDurable;

    /// <summary>Why the silo's setup rules standbys out, although they are enabled; null if it does not.</summary>
    public string? SetupProblem => !IsConfigured ? null
        : !references.CanRelay ? "this version of Orleans is not supported; update the LockActors packages"
        : !filter.IsFirst ? "a call filter was inserted ahead of that of LockActors; add it before AddLockGrains()"
        : null;

    private string? WhyRefusedHere =>
        (_isEnabled ? null : "DisableStandbys() or the setting Standby has turned them off")
        ?? WhyUnsafe
        ?? SetupProblem
        ?? (peers.WithoutStandbys is { } other ? $"silo {other.Endpoint} is starting, or has turned them off" : null);

    private string? WhyUnsafe => !silo.Table.Store.IsDurable ? "leases are in memory"
        : outdated.WhyNoStandbys is { } reason ? reason
        : mismatches.Findings.Count > 0 ? "the silos use different lease stores"
        : dataLoss.MayLackLeases ? "the lease store may have lost data, which not every silo has restored yet"
        : WhyStoreIsUnverified(peers.FailingOnUnknownStore);

    /// <exception cref="SiloUnavailableException">This silo must not serve as a standby.</exception>
    public void RequireServing()
    {
        if (WhyRefusedHere is { } reason)
        {
            throw new SiloUnavailableException($"The silo cannot serve as a standby now, because {reason}.");
        }
    }

    private static string? WhyStoreIsUnverified(SiloAddress? other) =>
        other is null ? null : $"no test lease has shown yet that silo {other.Endpoint} uses the same lease store";
}
