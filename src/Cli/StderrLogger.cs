using Microsoft.Extensions.Logging;

namespace LockActors.Cli;

/// <summary>Prints the client library's warnings on standard error. An outage is reported once, not for each
/// attempt.</summary>
/// <param name="say">Prints a message for the user.</param>
/// <param name="cause">Returns the cause of the most recent failure.</param>
/// <param name="wait">How long the command waits for a lock; zero to leave that out of messages.</param>
internal sealed class StderrLogger<T>(
    Action<string> say, Func<string?> cause, TimeProvider time, TimeSpan wait = default)
    : ILogger<T>
{
    private readonly TimeSpan _begun = time.Monotonic();
    private readonly Lock _gate = new();
    private bool _triesAgain;
    private bool _isLost;

    /// <summary>Reports that a server is unreachable and is being retried, unless that was already reported.</summary>
    public void SayTryingAgain(string server, string? failure)
    {
        string line;
        lock (_gate)
        {
            line = DescribeOutage(server, failure);
        }

        if (line.Length > 0)
        {
            say(line);
        }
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

        var values = (state as IEnumerable<KeyValuePair<string, object?>> ?? [])
            .ToDictionary(static value => value.Key, static value => value.Value);
        string line;
        lock (_gate)
        {
            line = Describe(eventId.Name, values) ?? formatter(state, exception);
        }

        if (line.Length > 0)
        {
            say(line);
        }
    }

    /// <summary>Returns the message for a log event: empty to suppress it, null to use the library's own
    /// text.</summary>
    private string? Describe(string? name, Dictionary<string, object?> values)
    {
        switch (name)
        {
            case "TryingAgain":
                return DescribeOutage($"{values["Server"]}", $"{values["Failure"]}");
            case "RenewalFailed":
                return $"lock '{values["Key"]}' cannot be renewed ({cause() ?? values["Outcome"]}); "
                    + $"it stays held for {DurationText.Show((TimeSpan)values["Left"]!)}, retrying until then";
            case "LockLost":
                _isLost = true;
                return null;
            case "ReleaseGivenUp":
                return _isLost
                    ? ""
                    : $"the release of lock '{values["Key"]}' was not answered ({cause() ?? "unknown cause"}); "
                        + $"its lease expires within {DurationText.Show((TimeSpan)values["Ttl"]!)}";

            // The command reports these outcomes itself.
            case "GivenUp" or "NotReleased" or "NotRevoked":
            case "NotUndone" when _triesAgain:
            case "ReleaseThrew" when _isLost:
                return "";
            default:
                return null;
        }
    }

    private string DescribeOutage(string server, string? failure)
    {
        var isFirst = !_triesAgain;
        _triesAgain = true;
        var left = wait - (time.Monotonic() - _begun);
        return isFirst ? $"{server} does not answer ({failure}); {DurationText.Retrying(left)}" : "";
    }
}
