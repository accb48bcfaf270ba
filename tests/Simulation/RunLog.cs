using LockActors.TestKit.Histories;
using Microsoft.Extensions.Logging;

namespace LockActors.Simulation;

/// <summary>The faults that a run injected and the warnings that its processes logged, against which its history is
/// checked.</summary>
internal sealed class RunLog(Simulator simulator, Trail? trail) : ILoggerFactory, ILogger
{
    /// <summary>A fault may leave a lease without a holder: the longest TTL of 12 s, a lock delay of 2 s, and 4 s until
    /// a waiter that is gone loses its position.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(18);

    /// <summary>The simulated store sends no notifications, so waiters of another process poll it.</summary>
    private static readonly TimeSpan LongestHandoff = TimeSpan.FromSeconds(1.5);

    private readonly List<InjectedFault> _faults = [];
    private readonly List<InjectedFault> _siloChanges = [];
    private readonly List<InjectedFault> _excuses = [];
    private readonly List<LoggedWarning> _warnings = [];
    private readonly List<string> _errors = [];

    public RefusalReview Refusals { get; private set; } = new(0, 0, []);

    /// <summary>The warnings of silos that a lock was lost.</summary>
    public List<string> Losses { get; } = [];

    /// <summary>Records a fault that begins now.</summary>
    /// <returns>Its duration, unchanged.</returns>
    public TimeSpan NoteFault(TimeSpan duration = default)
    {
        _faults.Add(new(simulator.Now, simulator.Now + duration + Aftermath));
        return duration;
    }

    /// <summary>Whether a fault or its aftermath overlaps an interval.</summary>
    public bool HasFault(TimeSpan from, TimeSpan until) => Overlaps(_faults, from, until);

    /// <summary>Records that the grain's silo is replaced now. That may reorder waiters and cause warnings. It excuses
    /// nothing else, because the store knows every holder.</summary>
    public void NoteSiloChange() => _siloChanges.Add(new(simulator.Now, simulator.Now + Aftermath));

    /// <summary>Excuses refusals from now on, without an aftermath.</summary>
    public void ExcuseRefusals(TimeSpan duration) => _excuses.Add(new(simulator.Now, simulator.Now + duration));

    /// <summary>Whether a waiter may have lost its position in an interval.</summary>
    public bool MayReorder(TimeSpan from, TimeSpan until) =>
        HasFault(from, until) || Overlaps(_siloChanges, from, until);

    /// <summary>Fails the run if a rule is broken or an error was logged. A broken invariant is such an
    /// error.</summary>
    public void Check(IReadOnlyList<Call> history)
    {
        Refusals = RefusalChecker.Review(
            history, new() { Faults = [.. _faults, .. _excuses], LongestHandoff = LongestHandoff });
        var first = _faults.Concat(_siloChanges).Select(static fault => fault.From).Append(TimeSpan.MaxValue).Min();
        var health = new HealthPromise(_warnings, Until: first);
        FailOn(HistoryChecker.Check(history, new() { Health = health }).Concat(Refusals.Findings));
        Assert.True(_errors.Count == 0, string.Join('\n', _errors));
    }

    /// <summary>Fails the run if there is a finding, and ends the trail at the earliest.</summary>
    public void FailOn(IEnumerable<Finding> found)
    {
        var findings = found.OrderBy(static finding => finding.At).ToList();
        trail?.End = findings.Count > 0 ? findings[0].At : TimeSpan.MaxValue;
        Assert.True(findings.Count == 0, $"{findings.Count} findings:\n{string.Join('\n', findings.Take(5))}");
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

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

        var text = $"{formatter(state, exception)} {exception}";
        _warnings.Add(new(simulator.Now, text));
        if (eventId.Name == "LeaseLost")
        {
            Losses.Add(text);
        }

        if (logLevel >= LogLevel.Error)
        {
            _errors.Add(text);
        }
    }

    private static bool Overlaps(List<InjectedFault> faults, TimeSpan from, TimeSpan until) =>
        faults.Exists(fault => fault.From <= until && from <= fault.Until);
}
