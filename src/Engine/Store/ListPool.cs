namespace LockActors.Engine;

/// <summary>A pool of empty lists for all machines on this thread. Most keys need a list only for the duration of one
/// store call.</summary>
internal static class ListPool<T>
{
    private const int MaxSpares = 64;

    [ThreadStatic]
    private static Stack<List<T>>? _spares;

    public static List<T> Rent() => _spares?.Count > 0 ? _spares.Pop() : new(1);

    /// <summary>Returns a list to the pool if it is empty. A list that has grown stays with its owner, because that key
    /// is busy.</summary>
    public static void ReturnIfEmpty(ref List<T>? list)
    {
        if (list is { Count: 0, Capacity: 1 } && (_spares ??= new()).Count < MaxSpares)
        {
            _spares.Push(list);
            list = null;
        }
    }
}
