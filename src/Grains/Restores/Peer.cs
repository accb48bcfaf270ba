namespace LockActors.Grains;

/// <summary>Another silo of the membership table.</summary>
/// <param name="MayHostLocks">False if its manifest shows that it has no lock grains.</param>
/// <param name="CoordinatesRestores">Whether it has an <see cref="Contracts.ISiloRestoreGrain"/>.</param>
internal readonly record struct Peer(
    SiloAddress Address, SiloStatus Status, bool MayHostLocks, bool CoordinatesRestores)
{
    /// <summary>Whether its <see cref="Contracts.ISiloRestoreGrain"/> can be called. Orleans places no grain on a silo
    /// that is stopping.</summary>
    public bool IsCallable => CoordinatesRestores && Status == SiloStatus.Active;
}
