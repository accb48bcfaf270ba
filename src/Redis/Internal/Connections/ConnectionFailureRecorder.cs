using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace LockActors.Redis;

/// <summary>Captures why the last connection attempt failed, by acting as the logger of StackExchange.Redis. The
/// library's exceptions name only the first failure of an outage, which may be out of date.</summary>
internal sealed class ConnectionFailureRecorder : ILoggerFactory, ILogger
{
    private volatile Exception? _last;

    /// <summary>The last failure, or null if there was none.</summary>
    public Exception? Last => _last;

    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        // After a failure the library closes its socket, and logs that too.
        if (exception is not null && IsEnabled(logLevel)
            && exception.GetBaseException() is not SocketException { SocketErrorCode: SocketError.OperationAborted })
        {
            _last = exception;
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
