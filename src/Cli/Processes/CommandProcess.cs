namespace LockActors.Cli.Processes;

/// <summary>The child process that runs while the lock is held. It inherits lockctl's standard input, output and
/// error.</summary>
internal abstract class CommandProcess : IDisposable
{
    /// <summary>Completes with the command's exit code, or 128 plus the signal that ended it.</summary>
    public abstract Task<int> Ended { get; }

    /// <summary>Whether a signal killed the command, so its children may still run.</summary>
    public virtual bool EndedBySignal => false;

    /// <summary>Whether <see cref="Send"/> and <see cref="StopAsync"/> reach all descendants of the command, including
    /// orphans.</summary>
    public virtual bool IsWholeTree => false;

    /// <summary>Starts a command. Prints the reason and returns null if that fails.</summary>
    /// <param name="words">The command's name and arguments.</param>
    /// <param name="environment">Variables to add to lockctl's environment.</param>
    /// <param name="say">Prints a message for the user.</param>
    public static CommandProcess? Start(
        string path, string[] words, IReadOnlyDictionary<string, string> environment, Action<string> say) =>
        OperatingSystem.IsLinux()
            ? LinuxCommandProcess.Start(path, words, environment, say)
            : PortableCommandProcess.Start(path, words, environment, say);

    /// <summary>Forwards a signal to the command.</summary>
    public abstract void Send(int signal);

    /// <summary>Handles Ctrl-C or Ctrl-Break from the console.</summary>
    /// <returns>True if the command has received the key from its console as a request to end, so that
    /// <see cref="StopAsync"/> must follow. False where the key is an ordinary signal.</returns>
    public virtual bool TryBeginConsoleStop() => false;

    /// <summary>Waits, up to a limit, until the command's suspension has been observed and reported.</summary>
    public virtual void AwaitStop(TimeSpan limit)
    {
    }

    /// <summary>Terminates the command and its descendants: SIGTERM, then SIGKILL after the grace period.</summary>
    public abstract Task StopAsync(TimeSpan grace);

    public abstract void Dispose();
}
