using System.ComponentModel;

namespace LockActors.Actors;

public partial interface ILeaseStore
{
    /// <summary>Accepted for stores that were written for earlier releases, and ignored. Default: zero.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    TimeSpan Linger => TimeSpan.Zero;
}
