using System.ComponentModel.DataAnnotations;

namespace LockActors.Silo.Settings;

internal sealed partial record StoreSettings
{
    /// <summary>Accepted for configurations of earlier releases, and ignored. Range: 0 to 1 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:00:01")]
    [Obsolete("A released lease is removed at once; leave it out.")]
    public TimeSpan? Linger { get; init; }
}
