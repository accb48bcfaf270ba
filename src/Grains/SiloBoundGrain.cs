namespace LockActors.Grains;

/// <summary>The base class of grains that represent one silo. The grain's key is the silo's address.</summary>
internal abstract class SiloBoundGrain(IGrainContext context, ILocalSiloDetails silo) : IGrainBase
{
    public IGrainContext GrainContext { get; } = context;

    protected ILocalSiloDetails Silo => silo;

    /// <summary>Whether the grain is on the silo that it represents. If that silo was gone at placement, the grain
    /// deactivates.</summary>
    protected bool IsOnOwnSilo()
    {
        var isOnOwnSilo = GrainContext.GrainId.Key.ToString() == silo.SiloAddress.ToParsableString();
        if (!isOnOwnSilo)
        {
            this.DeactivateOnIdle();
        }

        return isOnOwnSilo;
    }
}
