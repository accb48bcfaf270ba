namespace LockActors.Cli.Processes;

/// <summary>Decodes the status that waitpid returns.</summary>
internal static class WaitStatus
{
    private const int SignalBits = 0x7f;
    private const int Stopped = 0x7f;

    public static bool IsStop(int status) => (status & SignalBits) == Stopped;

    public static bool IsSignal(int status) => !IsStop(status) && (status & SignalBits) != 0;

    /// <summary>Returns a terminated child's exit code, or 128 plus the signal that ended it.</summary>
    public static int ExitCodeOf(int status) =>
        IsSignal(status) ? ExitCodes.Signal + (status & SignalBits) : (status >> 8) & 0xff;
}
