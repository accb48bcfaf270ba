namespace LockActors.Client;

/// <summary>Which locks a client takes again as soon as it has released them. A hint: keys share places, and threads
/// may overwrite each other.</summary>
internal sealed class FrequentKeys
{
    private const int Places = 2048;

    /// <summary>A lock that is taken again once is no loop.</summary>
    private const int LeastInARow = 2;

    private readonly (int Hash, int InARow, TimeSpan Until)[] _keys = new (int, int, TimeSpan)[Places];

    /// <summary>Counts a request to the service, and tells whether its lock is one of them.</summary>
    public bool OnAsked(int hash, TimeSpan now)
    {
        ref var key = ref _keys[(uint)hash % Places];
        var inARow = key.Hash == hash && now <= key.Until ? Math.Min(key.InARow + 1, LeastInARow) : 0;
        key = (hash, inARow, TimeSpan.MinValue);
        return inARow == LeastInARow;
    }

    public void OnReleased(int hash, TimeSpan now)
    {
        ref var key = ref _keys[(uint)hash % Places];
        key.Until = key.Hash == hash ? now + KeptLease.Linger : key.Until;
    }
}
