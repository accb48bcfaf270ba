namespace LockActors.Silo.Settings;

/// <summary>The logging settings.</summary>
internal sealed record LogSettings
{
    /// <summary>The format of log lines. Default: text.</summary>
    public LogFormat Format { get; init; }
}
