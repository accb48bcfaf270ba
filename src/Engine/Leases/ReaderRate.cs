namespace LockActors.Engine;

/// <summary>Tells whether a read lock is hot: it gets new readers so fast that waiting for the store would halve their
/// rate.</summary>
/// <remarks>The plain readers of such a lock are recorded in the background. Any number of them may hold it, so one
/// that is missing from the journal can only delay other requests.</remarks>
internal struct ReaderRate()
{
    private const int HotCount = 100;

    private static readonly TimeSpan Window = TimeSpan.FromMilliseconds(100);

    private TimeSpan _windowEnd = LongAgo;
    private TimeSpan _hotUntil = LongAgo;
    private int _count;

    public readonly bool IsHot(TimeSpan now) => now < _hotUntil;

    public void OnJoined(TimeSpan now)
    {
        if (now >= _windowEnd)
        {
            _windowEnd = now + Window;
            _count = 0;
        }

        _hotUntil = ++_count >= HotCount ? _windowEnd + Window : _hotUntil;
    }
}
