using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace LockActors.TestKit;

/// <summary>Passes on each warning of the product with its event id, its text and its fields.</summary>
/// <param name="onWarning">Is called where the warning is written.</param>
public sealed class WarningEvents(Action<int, string, IReadOnlyDictionary<string, object?>> onWarning)
    : ILogger, ILoggerProvider, ILoggerFactory
{
    /// <summary>The occurrences that a warning of a job reports as not run or not finished.</summary>
    public static IEnumerable<DateTimeOffset> OccurrencesOf(
        int id, IReadOnlyDictionary<string, object?> fields, TimeSpan interval) => id is 8004 or 8006 or 8008 or 8009
        ? Enumerable.Range(0, (int)fields.GetValueOrDefault("Count", 1)!)
            .Select(step => (DateTimeOffset)fields["Due"]! + (step * interval))
        : [];

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("LockActors", StringComparison.Ordinal) ? this : NullLogger.Instance;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel) && state is IEnumerable<KeyValuePair<string, object?>> fields)
        {
            onWarning(eventId.Id, formatter(state, exception), fields.ToDictionary());
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
