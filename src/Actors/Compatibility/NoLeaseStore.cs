using System.ComponentModel;

namespace LockActors.Actors;

public sealed partial class NoLeaseStore
{
    /// <inheritdoc/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan Linger => TimeSpan.Zero;
}
