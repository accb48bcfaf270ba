namespace LockActors;

/// <summary>Decides whether a <see cref="RenewalGate"/> must keep to its limit. Slow answers are no reason, because a
/// distant store needs many calls in flight. The reasons are a backlog in this process, and calls that time out.
/// </summary>
/// <remarks>This type is not thread-safe.</remarks>
/// <param name="isBehind">Whether this process is behind with its own work.</param>
internal sealed class OverloadDetector(TimeProvider time, Func<bool> isBehind)
{
    /// <summary>A queue in the store makes at least this many calls fail in a row.</summary>
    public const int FailureRun = 32;

    /// <summary>The limit prevents further failures. So the overload lasts until no renewal has been turned away for
    /// this long.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(5);

    private TimeSpan _until = TimeSpan.MinValue;
    private int _failures;

    public bool IsOverloaded => time.Monotonic() < _until || isBehind();

    public void OnAnswered() => _failures = 0;

    public void OnFailed() => _until = ++_failures >= FailureRun ? time.Monotonic() + Memory : _until;

    public void OnTurnedAway() => _until = time.Monotonic() is var now && now < _until ? now + Memory : _until;
}
