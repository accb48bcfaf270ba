using System.ComponentModel.DataAnnotations;

namespace LockActors.Silo.Settings;

/// <summary>The settings for graceful shutdown.</summary>
internal sealed record DrainSettings
{
    /// <summary>How long the server keeps serving after a shutdown signal while it reports not ready, so that load
    /// balancers can notice. Default: 0; range: 0 to 10 minutes.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan Delay { get; init; }

    /// <summary>How long the shutdown may take after the delay. Default: 25 s; range: 1 s to 10 minutes.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(25);
}
