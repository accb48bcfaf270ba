namespace LockActors.Client;

/// <summary>Keeps a caller that uses no local queue, such as a reader, behind the local waiters that asked for its key
/// before it. The service cannot do that, because it does not see them.</summary>
/// <remarks>A local waiter keeps its position until its acquire has ended. Before that, its request may still be on its
/// way to the service.</remarks>
internal sealed class ArrivalOrder
{
    private readonly Lock _gate = new();

    /// <summary>The callers of each key: null for a local waiter, and a signal for a caller that follows them. Each
    /// list begins with a local waiter.</summary>
    private readonly Dictionary<LockKey, LinkedList<TaskCompletionSource?>> _callers = [];

    public Position AddLocalWaiter(LockKey key)
    {
        lock (_gate)
        {
            if (!_callers.TryGetValue(key, out var callers))
            {
                callers = new();
                _callers[key] = callers;
            }

            return new Position(this, key, callers.AddLast(value: null));
        }
    }

    /// <summary>Returns a position behind the local waiters of a key, or null if it has none.</summary>
    public Position? Follow(LockKey key)
    {
        lock (_gate)
        {
            if (!_callers.TryGetValue(key, out var callers))
            {
                return null;
            }

            var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return new Position(this, key, callers.AddLast(reached));
        }
    }

    private void Remove(LockKey key, LinkedListNode<TaskCompletionSource?> node)
    {
        lock (_gate)
        {
            if (node.List is not { } callers)
            {
                return;
            }

            callers.Remove(node);
            while (callers.First?.Value is { } follower)
            {
                callers.RemoveFirst();
                follower.SetResult();
            }

            if (callers.Count == 0)
            {
                _callers.Remove(key);
            }
        }
    }

    /// <summary>A caller's position. Disposing of it lets later callers go on.</summary>
    internal sealed class Position(ArrivalOrder order, LockKey key, LinkedListNode<TaskCompletionSource?> node)
        : IDisposable
    {
        /// <summary>For a caller that follows local waiters, completes when none is left ahead of it.</summary>
        public Task Reached => node.Value!.Task;

        public void Dispose() => order.Remove(key, node);
    }
}
