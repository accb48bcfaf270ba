using LockActors.Actors;

namespace LockActors.Redis;

/// <summary>One lock that this process waits for.</summary>
/// <param name="name">The name of the lock's key.</param>
/// <param name="polls">Throttles the polls of all locks that this process waits for.</param>
/// <param name="onFreed">Has the actor look again.</param>
/// <param name="onEnd">Ends the place.</param>
internal sealed class LinePlace(string name, PollThrottle polls, Action onFreed, Action<LinePlace> onEnd) : IDisposable
{
    private int _heard;

    public string Name => name;

    public WaiterPolls Polls { get; } = new(polls);

    /// <summary>Whether Redis may have this process in the line.</summary>
    public bool IsInLine { get; set; } = true;

    /// <summary>Tells of the end of the key by itself, where Redis does.</summary>
    public KeyWatch? Watch { get; set; }

    /// <summary>How often it was told that the lock may be free.</summary>
    public int Heard => Volatile.Read(ref _heard);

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
        Watch?.Dispose();
        onEnd(this);
    }
}
