namespace LockActors.Actors;

/// <summary>The actors of a process in ordinal order of their keys, so that a page of them costs no more than the page.
/// Safe to use from any thread.</summary>
/// <remarks>Readers put in order what came since the last one: most keys are used once, and are gone before a reader
/// comes. An actor is in one index at the most, and knows its place there.</remarks>
public sealed class ActorIndex
{
    /// <summary>So many are put in order, or read, at once: writers must not wait for a reader of all.</summary>
    private const int AtOnce = 256;

    private readonly Lock _gate = new();
    private readonly SortedSet<Entry> _entries = new(Order.Instance);
    private long _lastNumber;

    // The list of actors that are not in order yet.
    private LockActor? _newest;
    private int _newCount;

    /// <summary>How many there are.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _newCount + _entries.Count;
            }
        }
    }

    /// <summary>Puts an actor in; again does nothing.</summary>
    /// <param name="actor">The actor. Another one of its key may be there: one comes while the other goes.</param>
    public void Add(LockActor actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        lock (_gate)
        {
            ref var place = ref actor.Place;
            if (place.IsNone)
            {
                place = new ActorIndexEntry { IsNew = true, Older = _newest };
                if (_newest is not null)
                {
                    _newest.Place.Newer = actor;
                }

                _newest = actor;
                _newCount++;
            }
        }
    }

    /// <summary>Takes an actor out, if it is there.</summary>
    /// <param name="actor">The actor.</param>
    public void Remove(LockActor actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        lock (_gate)
        {
            if (actor.Place.IsNew)
            {
                TakeOut(actor);
            }
            else if (!actor.Place.IsNone)
            {
                _entries.Remove(new Entry(actor.Key.Value, actor.Place.Number, actor));
            }

            actor.Place = default;
        }
    }

    /// <summary>Tells the lease store of all leases again, which it may have forgotten. Does not wait for it.</summary>
    public void Reclaim() => ThreadPool.UnsafeQueueUserWorkItem(
        static index =>
        {
            foreach (var actor in index.All())
            {
                actor.Reclaim();
            }
        },
        this,
        preferLocal: false);

    /// <summary>All of them, in order. What comes or goes meanwhile may be missing.</summary>
    public IEnumerable<LockActor> All() => From("", "");

    /// <summary>Those whose key begins with a prefix and comes after another, in order.</summary>
    /// <param name="prefix">What the keys begin with.</param>
    /// <param name="after">Only keys after this one.</param>
    public IEnumerable<LockActor> From(string prefix, string after)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(after);
        while (PutInOrder())
        {
        }

        var isAfter = string.CompareOrdinal(after, prefix) >= 0;
        var last = isAfter ? new Entry(after, long.MaxValue, null) : new Entry(prefix, 0, null);
        var page = new Entry[AtOnce];
        while (Read(last, page) is > 0 and var read)
        {
            for (var i = 0; i < read; i++)
            {
                if (!page[i].Key.StartsWith(prefix, StringComparison.Ordinal))
                {
                    yield break;
                }

                yield return page[i].Actor!;
            }

            last = page[read - 1];
        }
    }

    /// <summary>Puts some of the new ones in order. False when none are left.</summary>
    private bool PutInOrder()
    {
        lock (_gate)
        {
            for (var i = 0; i < AtOnce && _newest is { } actor; i++)
            {
                TakeOut(actor);
                actor.Place = new ActorIndexEntry { Number = ++_lastNumber };
                _entries.Add(new Entry(actor.Key.Value, _lastNumber, actor));
            }

            return _newest is not null;
        }
    }

    private void TakeOut(LockActor actor)
    {
        var older = actor.Place.Older;
        var newer = actor.Place.Newer;
        if (older is not null)
        {
            older.Place.Newer = newer;
        }

        if (newer is null)
        {
            _newest = older;
        }
        else
        {
            newer.Place.Older = older;
        }

        _newCount--;
    }

    /// <summary>The next entries after one.</summary>
    private int Read(in Entry after, Entry[] page)
    {
        lock (_gate)
        {
            if (_entries.Count == 0 || Order.Instance.Compare(after, _entries.Max) >= 0)
            {
                return 0;
            }

            var read = 0;
            foreach (var entry in _entries.GetViewBetween(after with { Number = NextOf(after.Number) }, _entries.Max))
            {
                page[read++] = entry;
                if (read == page.Length)
                {
                    break;
                }
            }

            return read;
        }
    }

    private static long NextOf(long number) => number == long.MaxValue ? number : number + 1;

    private readonly record struct Entry(string Key, long Number, LockActor? Actor);

    private sealed class Order : IComparer<Entry>
    {
        public static readonly Order Instance = new();

        public int Compare(Entry x, Entry y)
        {
            var order = string.CompareOrdinal(x.Key, y.Key);
            return order != 0 ? order : x.Number.CompareTo(y.Number);
        }
    }
}

/// <summary>Where an actor stands in its <see cref="ActorIndex"/>, under whose lock this is.</summary>
internal struct ActorIndexEntry
{
    /// <summary>In the order of keys: tells actors of one key apart. Zero for an actor that is not in order.</summary>
    public long Number;

    /// <summary>It came after the last reader, and stands between its neighbours in time.</summary>
    public bool IsNew;
    public LockActor? Older;
    public LockActor? Newer;

    public readonly bool IsNone => !IsNew && Number == 0;
}
