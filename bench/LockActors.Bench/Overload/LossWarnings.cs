using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace LockActors.Bench.Overload;

/// <summary>Collects the keys of warning 5001, which says that a holder has lost its lock.</summary>
internal sealed class LossWarnings : ILoggerProvider, ILogger
{
    public const string Category = "LockActors.Audit";

    private const int LeaseLost = 5001;

    private ConcurrentQueue<string> _keys = new();

    /// <summary>Returns the keys that were logged since the last call.</summary>
    public string[] Take() => [.. Interlocked.Exchange(ref _keys, new())];

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (eventId.Id == LeaseLost && state is IEnumerable<KeyValuePair<string, object?>> values)
        {
            _keys.Enqueue($"{values.First(static value => value.Key == "Key").Value}");
        }
    }

    public void Dispose()
    {
    }
}
