using Microsoft.Extensions.Logging;

namespace LockActors.Simulation.Swarm;

/// <summary>The log of all processes. An error is always a finding, and a warning is one before the first fault.
/// </summary>
internal sealed class LogChecker(World world) : ILoggerFactory, ILogger
{
    private bool _hasStarted;
    private bool _expectsWarnings;

    /// <summary>Warnings count from now on. Those of the start are about the setup.</summary>
    public void Start() => _hasStarted = true;

    /// <summary>Reports that a caller does something which is rightly logged, such as a revoke.</summary>
    public void ExpectWarnings() => _expectsWarnings = true;

    /// <summary>Reports a warning, or a call that has failed.</summary>
    public void OnFailure(string text)
    {
        if (_hasStarted && !_expectsWarnings && world.Faults.IsEmpty)
        {
            world.Report.Add(Rule.QuietWhenHealthy, text);
        }
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }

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
        if (!IsEnabled(logLevel))
        {
            return;
        }

        var text = $"{logLevel} {eventId.Id}: {formatter(state, exception)} {exception}";
        world.Trail?.Add($"LOG {text}");

        // A client logs an error if an outage has kept it from extending a lease to its MinHold.
        if (logLevel >= LogLevel.Error && !(eventId.Name == "RenewalThrew" && exception is TimeoutException))
        {
            world.Report.Add(Rule.NoError, text);
        }
        else
        {
            OnFailure(text);
        }
    }
}
