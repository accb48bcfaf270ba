namespace LockActors.Silo.Settings;

/// <summary>The format of log lines.</summary>
internal enum LogFormat
{
    /// <summary>Plain text.</summary>
    Text,

    /// <summary>One JSON object per line, for log collectors.</summary>
    Json,
}
