using LockActors.Monitoring;
using Microsoft.Extensions.Logging;

namespace LockActors.Actors.Monitoring;

/// <summary>A finding of the store check, defined by its log event, so that both have one text and one id.</summary>
/// <param name="write">Writes the event to a logger.</param>
internal sealed class LoggedFinding(string subject, StoreFindingLevel level, Action<ILogger> write)
{
    public StoreFinding Value { get; } = new Recorder(subject, level).Record(write);

    /// <summary>Whether another component logs the same cause, so that the check need not.</summary>
    public bool IsLoggedElsewhere { get; init; }

    /// <summary>Logs the finding, unless an earlier one differs from it only in its wording.</summary>
    public void LogIfNew(ILogger log, IEnumerable<LoggedFinding> earlier)
    {
        if (!IsLoggedElsewhere && !earlier.Any(old => old.Value with { Message = Value.Message } == Value))
        {
            write(log);
        }
    }

    private sealed class Recorder(string subject, StoreFindingLevel level) : ILogger
    {
        private StoreFinding? _finding;

        public StoreFinding Record(Action<ILogger> write)
        {
            write(this);
            return _finding!;
        }

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) =>
            _finding = new()
            {
                Subject = subject,
                Level = level,
                EventId = eventId.Id,
                Message = formatter(state, exception),
            };
    }
}
