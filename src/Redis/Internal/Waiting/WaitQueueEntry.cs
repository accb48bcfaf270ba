using LockActors.Actors;

namespace LockActors.Redis;

/// <summary>One lock that this process waits for.</summary>
/// <param name="name">The name of the lock's key.</param>
/// <param name="master">The Redis that has the key.</param>
/// <param name="polls">Throttles the polls of all locks that this process waits for.</param>
/// <param name="onFreed">Has the actor look again.</param>
/// <param name="onEnd">Ends the place.</param>
internal sealed class WaitQueueEntry(
    string name, RedisMaster master, PollThrottle polls, Action onFreed, Action<WaitQueueEntry> onEnd) : IDisposable
{
    private readonly Lock _gate = new();
    private KeyWatch? _watch;
    private bool _disposed;
    private int _heard;

    public string Name => name;

    public WaiterPolls Polls { get; } = new(polls);

    /// <summary>Whether Redis may have this process in the line.</summary>
    public bool IsInLine { get; set; } = true;

    /// <summary>How often it was told that the lock may be free.</summary>
    public int Heard => Volatile.Read(ref _heard);

    /// <summary>Subscribes to the end of the key, once. Only a holder that ignores the wait queue makes this
    /// necessary, so processes that take turns put it off until a poll is refused.</summary>
    public void WatchKey()
    {
        lock (_gate)
        {
            if (!_disposed)
            {
                _watch ??= KeyWatch.Begin(master, name, OnFreed);
            }
        }
    }

    /// <summary>Redis reported that the lock may be free.</summary>
    public void OnFreed()
    {
        Polls.Expedite();
        RequestPoll();
    }

    public void RequestPoll()
    {
        Interlocked.Increment(ref _heard);
        onFreed();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
        }

        _watch?.Dispose();
        onEnd(this);
    }
}
