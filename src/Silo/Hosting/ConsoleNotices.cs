using System.Globalization;
using LockActors.Silo.Settings;

namespace LockActors.Silo.Hosting;

/// <summary>Prints messages when the normal log is unavailable: before startup, on an early exit, and about the log
/// itself.</summary>
internal sealed class ConsoleNotices
{
    /// <summary>The log format, once the settings have been read.</summary>
    public LogFormat Format { get; set; }

    public void Warn(string line) => Say(line, static (log, text) => log.Notice(text));

    /// <summary>Prints why the server exits.</summary>
    /// <returns>The exit code.</returns>
    public int Fail(IEnumerable<string> errors, int exitCode)
    {
        foreach (var error in errors)
        {
            Say(error, static (log, text) => log.ServerEnds(text));
        }

        return exitCode;
    }

    private void Say(string line, Action<ILogger, string> write)
    {
        if (Format == LogFormat.Json)
        {
            // The line is flushed when the factory is disposed.
            using var logs = LoggerFactory.Create(static logging => HostLogging.AddConsole(logging, LogFormat.Json));
            write(logs.CreateLogger("LockActors.Silo"), line);
            return;
        }

        // On a terminal no timestamp is needed, because the operator has just typed the command.
        var time = Console.IsErrorRedirected
            ? TimeProvider.System.GetUtcNow().ToString(HostLogging.TimeFormat, CultureInfo.InvariantCulture) + " "
            : "";
        Console.Error.WriteLine($"{time}LockActors (silo): {line}");
    }
}
