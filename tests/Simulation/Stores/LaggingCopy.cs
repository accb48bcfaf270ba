namespace LockActors.Simulation.Stores;

/// <summary>The data of a replica or a snapshot, which lacks the last writes.</summary>
/// <param name="lag">How many writes it lacks.</param>
/// <param name="initial">The data before the first write.</param>
internal sealed class LaggingCopy<T>(int lag, T initial)
{
    private readonly Queue<T> _beforeWrites = [];

    public T Data => _beforeWrites.TryPeek(out var oldest) ? oldest : initial;

    /// <param name="before">The data before that write.</param>
    public void OnWritten(T before)
    {
        _beforeWrites.Enqueue(before);
        if (_beforeWrites.Count > lag)
        {
            _beforeWrites.Dequeue();
        }
    }
}
