namespace LockActors.Cli.Processes;

/// <summary>A watchdog shell process that kills the command if lockctl dies abruptly, as by kill -9. It kills the
/// command's whole process group, or on a terminal only the command.</summary>
/// <remarks>PR_SET_PDEATHSIG would not reach the command's descendants, and needs code between fork and exec. The shell
/// notices lockctl's death because the kernel closes a pipe that only lockctl holds.</remarks>
internal sealed class CommandWatchdog
{
    private const string Script =
        "trap '' HUP INT QUIT TERM USR1 USR2; exec >/dev/null 2>&1; "
        + "read -r target || exit; read -r _ || kill -s KILL -- \"$target\"";

    private readonly int _pipe;
    private int _dismissed;

    private CommandWatchdog(int id, int pipe)
    {
        Id = id;
        _pipe = pipe;
    }

    public int Id { get; }

    /// <summary>Starts the watchdog, or returns null if there is no shell. Call it before starting the command, to
    /// minimize the unprotected time.</summary>
    public static CommandWatchdog? Start()
    {
        if (!Libc.TryOpenPipe(out var reader, out var writer))
        {
            return null;
        }

        // Use a separate session, so that signals to lockctl's process group, including SIGKILL, do not reach it.
        var id = PosixSpawn.Start(
            "/bin/sh",
            ["sh", "-c", Script, "lockctl-guard"],
            new Dictionary<string, string>(),
            PosixSpawn.NewSession,
            0,
            out _,
            reader);
        Libc.Close(reader);
        if (id is { } shell)
        {
            return new CommandWatchdog(shell, writer);
        }

        Libc.Close(writer);
        return null;
    }

    /// <summary>Sets the target to kill.</summary>
    /// <param name="target">A process, or a process group as a negative number.</param>
    public void Watch(int target) => Libc.WriteLine(_pipe, $"{target}");

    /// <summary>Ends the watchdog without killing the command.</summary>
    public void Dismiss()
    {
        if (Interlocked.Exchange(ref _dismissed, 1) == 0)
        {
            // Two lines, in case the watchdog was never given a target.
            Libc.WriteLine(_pipe, "");
            Libc.WriteLine(_pipe, "");
            Libc.Close(_pipe);
        }
    }
}
