using System.ComponentModel;

namespace LockActors.Grains;

public sealed partial record GrainStorageOptions
{
    /// <summary>Accepted for programs of earlier releases, and ignored. Default: zero; range: 0 to 1 s.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan Linger { get; init; }
}
