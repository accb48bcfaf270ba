using LockActors.Actors;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>This process's entry in the wait queue of one lock.</summary>
/// <param name="name">The name of the lock's key.</param>
/// <param name="polls">Throttles the polls of all locks that this process waits for.</param>
/// <param name="onFreed">Makes the actor poll the lock.</param>
/// <param name="onEnd">Removes the entry.</param>
internal sealed class WaitQueueEntry(
    string name, KeyEventSubscriber subscriber, PollThrottle polls, Action onFreed, Action<WaitQueueEntry> onEnd)
    : IDisposable
{
    private readonly Lock _gate = new();
    private ChannelSubscription? _keyEvents;
    private bool _disposed;
    private int _notifications;

    public string Name => name;

    public ThrottledStorePolls Polls { get; } = new(polls);

    /// <summary>Whether this process may be in the wait queue in Redis.</summary>
    public bool IsQueued { get; set; } = true;

    /// <summary>The number of notifications that the lock may be free.</summary>
    public int Notifications => Volatile.Read(ref _notifications);

    /// <summary>Subscribes once to the deletion or expiry of the key. That is needed only for a holder that ignores the
    /// wait queue, so it is put off until a poll is refused. Redis sends these events only if
    /// <c>notify-keyspace-events</c> includes <c>K</c> with <c>g</c> and <c>x</c> (or <c>A</c>).</summary>
    public void WatchKey()
    {
        lock (_gate)
        {
            if (!_disposed)
            {
                _keyEvents ??= subscriber.TrySubscribe(name, OnKeyEvent);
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
        Interlocked.Increment(ref _notifications);
        onFreed();
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _disposed = true;
        }

        _keyEvents?.Dispose();
        onEnd(this);
    }

    private void OnKeyEvent(RedisChannel channel, RedisValue what)
    {
        if (what == "del" || what == "expired" || what == "evicted")
        {
            OnFreed();
        }
    }
}
