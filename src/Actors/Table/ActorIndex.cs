using System.ComponentModel;

namespace LockActors.Actors;

/// <summary>A thread-safe index of the lock actors of a process, sorted by key (ordinal), so that listing a page costs
/// only that page.</summary>
/// <remarks>New actors are sorted lazily, by the next reader: most keys are used once and are gone before any reader
/// comes. An actor belongs to at most one index, and stores its own position in it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class ActorIndex
{
    /// <summary>How many actors are sorted or read while the lock is held, so that a long read does not block
    /// writers.</summary>
    private const int AtOnce = 256;

    private readonly Lock _gate = new();
    private readonly SortedSet<Entry> _entries = new(Order.Instance);
    private long _lastNumber;

    // The linked list of actors that are not sorted yet.
    private LockActor? _newest;
    private int _newCount;

    /// <summary>The number of actors in the index.</summary>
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

    /// <summary>Adds an actor. Adding it again has no effect.</summary>
    /// <param name="actor">The actor. The index may hold another actor with the same key, while one replaces the
    /// other.</param>
    public void Add(LockActor actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        lock (_gate)
        {
            ref var position = ref actor.IndexEntry;
            if (position.IsNone)
            {
                position = new ActorIndexEntry { IsNew = true, Older = _newest };
                if (_newest is not null)
                {
                    _newest.IndexEntry.Newer = actor;
                }

                _newest = actor;
                _newCount++;
            }
        }
    }

    /// <summary>Removes an actor, if it is in the index.</summary>
    /// <param name="actor">The actor.</param>
    public void Remove(LockActor actor)
    {
        ArgumentNullException.ThrowIfNull(actor);
        lock (_gate)
        {
            if (actor.IndexEntry.IsNew)
            {
                Unlink(actor);
            }
            else if (!actor.IndexEntry.IsNone)
            {
                _entries.Remove(new Entry(actor.Key.Value, actor.IndexEntry.Number, actor));
            }

            actor.IndexEntry = default;
        }
    }

    /// <summary>Enumerates all actors in key order. Actors that are added or removed meanwhile may be
    /// missing.</summary>
    public IEnumerable<LockActor> All() => From("", "");

    /// <summary>Enumerates, in key order, the actors whose keys have a prefix and follow a given key.</summary>
    /// <param name="prefix">The prefix that the keys must have.</param>
    /// <param name="after">Only keys after this one.</param>
    public IEnumerable<LockActor> From(string prefix, string after)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(after);
        while (SortNewActors())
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

    /// <summary>Sorts a batch of new actors into the index.</summary>
    /// <returns>False if no unsorted actor is left.</returns>
    private bool SortNewActors()
    {
        lock (_gate)
        {
            for (var i = 0; i < AtOnce && _newest is { } actor; i++)
            {
                Unlink(actor);
                actor.IndexEntry = new ActorIndexEntry { Number = ++_lastNumber };
                _entries.Add(new Entry(actor.Key.Value, _lastNumber, actor));
            }

            return _newest is not null;
        }
    }

    private void Unlink(LockActor actor)
    {
        var older = actor.IndexEntry.Older;
        var newer = actor.IndexEntry.Newer;
        if (older is not null)
        {
            older.IndexEntry.Newer = newer;
        }

        if (newer is null)
        {
            _newest = older;
        }
        else
        {
            newer.IndexEntry.Older = older;
        }

        _newCount--;
    }

    /// <summary>Copies the entries that follow <paramref name="after"/> into a page, and returns their
    /// number.</summary>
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

/// <summary>The position of an actor in its <see cref="ActorIndex"/>. The lock of that index protects it.</summary>
internal struct ActorIndexEntry
{
    /// <summary>A tie-breaker for actors with the same key in the sorted index; 0 if it is not in it.</summary>
    public long Number;

    /// <summary>Whether the actor was added after the last read, and is still in the list of unsorted actors.</summary>
    public bool IsNew;
    public LockActor? Older;
    public LockActor? Newer;

    public readonly bool IsNone => !IsNew && Number == 0;
}
