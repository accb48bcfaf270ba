using System.ComponentModel;

namespace LockActors.Redis;

public sealed partial record RedisLeaseOptions
{
    /// <summary>Accepted for programs of earlier releases, and ignored. Default: zero; range: 0 to 1 s.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan Linger { get; set; }
}
