namespace LockActors.Silo;

/// <summary>A failure to start or stop the server, with a one-sentence message for the operator.</summary>
internal sealed class ServerHostException(string message, int exitCode = ServerHostException.UnavailableExitCode)
    : Exception(message)
{
    /// <summary>The exit code for a wrong setting: 64, <c>EX_USAGE</c> of sysexits.h.</summary>
    public const int UsageExitCode = 64;

    /// <summary>The exit code for a server that cannot start: 69, <c>EX_UNAVAILABLE</c> of sysexits.h.</summary>
    public const int UnavailableExitCode = 69;

    /// <summary>The exit code for a stop that was cut short by its time limit: 75, <c>EX_TEMPFAIL</c> of
    /// sysexits.h.</summary>
    public const int DrainCutExitCode = 75;

    /// <summary>The exit code.</summary>
    public int ExitCode { get; } = exitCode;
}
