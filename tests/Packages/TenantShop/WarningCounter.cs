using Microsoft.Extensions.Logging;

namespace Shop;

/// <summary>Counts warnings and errors by the library that logged them and by their event id.</summary>
public sealed class WarningCounter(string category = "") : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => new WarningCounter(categoryName);

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            var source = category.Split('.')[0];
            Counts.Add($"warning {source} {eventId.Id}", $"{formatter(state, exception)} {exception?.Message}");
        }
    }

    public void Dispose()
    {
    }
}
