namespace LockActors.Redis;

/// <summary>Limits the warnings of one outage. Concurrent calls fail with alternating causes, and the client library
/// puts changing statistics into its messages.</summary>
/// <remarks>This class is not thread-safe.</remarks>
internal sealed class LoggedCauses
{
    private const int MaxAtOnce = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Queue<string> _causes = new();
    private TimeSpan _lastAt;

    public bool IsEmpty => _causes.Count == 0;

    /// <summary>Whether a cause must be logged: each of the first few, and then a new one every minute.</summary>
    public bool TryAdd(string cause, TimeSpan now)
    {
        if (_causes.Contains(cause) || (_causes.Count == MaxAtOnce && now - _lastAt < Interval))
        {
            return false;
        }

        if (_causes.Count == MaxAtOnce)
        {
            _causes.Dequeue();
        }

        _causes.Enqueue(cause);
        _lastAt = now;
        return true;
    }

    public void Clear() => _causes.Clear();
}
