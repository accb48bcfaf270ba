namespace LockActors.Redis;

/// <summary>One lock that this process waits for.</summary>
/// <param name="name">The name of the lock's key.</param>
/// <param name="onFreed">Has the actor look again.</param>
/// <param name="onEnd">Ends the place.</param>
internal sealed class LinePlace(string name, Action onFreed, Action<LinePlace> onEnd) : IDisposable
{
    private int _heard;

    public string Name => name;

    /// <summary>Whether Redis may have this process in the line.</summary>
    public bool IsInLine { get; set; } = true;

    /// <summary>Tells of the end of the key by itself, where Redis does.</summary>
    public KeyWatch? Watch { get; init; }

    /// <summary>How often it was told that the lock may be free.</summary>
    public int Heard => Volatile.Read(ref _heard);

    public void OnFreed()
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
