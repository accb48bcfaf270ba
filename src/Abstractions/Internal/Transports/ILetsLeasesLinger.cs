namespace LockActors;

/// <summary>A lock service that knows <see cref="LockRequest.MayLinger"/>.</summary>
internal interface ILetsLeasesLinger
{
    /// <summary>Whether a lease that lingers in its client saves a message.</summary>
    bool LetsLeasesLinger { get; }
}
