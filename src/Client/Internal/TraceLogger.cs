using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.Client;

/// <summary>Writes warnings to <see cref="Trace"/>, for a desktop application that has passed no logger.</summary>
internal sealed class TraceLogger : ILogger
{
    private static readonly TraceLogger Instance = new();

    /// <summary>Returns the logger itself, unless it is missing or discards everything.</summary>
    public static ILogger Replace(ILogger? log) => log is null or NullLogger or NullLogger<LockClient> ? Instance : log;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) => Trace.TraceWarning(formatter(state, exception));
}
