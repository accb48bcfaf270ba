namespace LockActors.Grains;

/// <summary>Tells the lock client of a silo whether the silo has a lease store.</summary>
internal sealed class SiloDurability(LockGrainServices silo) : IKnowsDurability
{
    public bool LeasesOutliveProcess => silo.Table.Store.IsDurable;
}
