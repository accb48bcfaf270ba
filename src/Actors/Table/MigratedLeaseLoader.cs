namespace LockActors.Actors;

/// <summary>Loads the leases of migrated actors in the background, a few at a time. Their holders may not call for
/// minutes, and operators must see them. An actor that is called first loads its lease by itself.</summary>
/// <remarks>A silo can receive thousands of grains in a second. Loading them all at once would delay renewals.
/// </remarks>
internal sealed class MigratedLeaseLoader(TimeProvider time) : IDisposable
{
    /// <summary>The most loads in flight.</summary>
    public const int Concurrency = 32;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Queue<LockActor> _actors = new();
    private int _workers;
    private bool _isDisposed;

    /// <summary>Loads an actor's lease soon, and repeats that until it has succeeded or the lease has expired.
    /// </summary>
    public void Add(LockActor actor)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _actors.Enqueue(actor);
            if (_workers == Concurrency)
            {
                return;
            }

            _workers++;
        }

        BackgroundWork.Watch(BackgroundWork.Detach(WorkAsync), static _ => { }); // An actor reports its own faults.
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _actors.Clear();
        }
    }

    private async Task WorkAsync()
    {
        while (TakeOrQuit() is { } actor)
        {
            if (actor.AwaitsMigratedLease && !await actor.LoadAsync().ConfigureAwait(false))
            {
                BackgroundWork.Watch(AddLaterAsync(actor), static _ => { });
            }
        }
    }

    private async Task AddLaterAsync(LockActor actor)
    {
        await Task.Delay(RetryDelay, time).ConfigureAwait(false);
        Add(actor);
    }

    private LockActor? TakeOrQuit()
    {
        lock (_gate)
        {
            _workers -= _actors.TryDequeue(out var actor) ? 0 : 1;
            return actor;
        }
    }
}
