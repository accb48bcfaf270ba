namespace LockActors.Engine;

/// <summary>Empty lists to be used again, by any machine on this thread. Most keys need one only while the store
/// answers a single call.</summary>
internal static class ListPool<T>
{
    private const int MaxSpares = 64;

    [ThreadStatic]
    private static Stack<List<T>>? _spares;

    public static List<T> Rent() => _spares?.Count > 0 ? _spares.Pop() : new(1);

    /// <summary>Takes a list from its owner if it is empty. One that has grown stays, because its key is busy.
    /// </summary>
    public static void ReturnIfEmpty(ref List<T>? list)
    {
        if (list is { Count: 0, Capacity: 1 } && (_spares ??= new()).Count < MaxSpares)
        {
            _spares.Push(list);
            list = null;
        }
    }
}
