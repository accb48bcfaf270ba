using System.Diagnostics.CodeAnalysis;

namespace LockActors;

/// <summary>A binary min-heap of deadlines. Each owner stores its own index, so a deadline can be removed without the
/// search that <see cref="PriorityQueue{TElement, TPriority}"/> would need.</summary>
/// <typeparam name="T">The type of the deadlines' owners.</typeparam>
internal sealed class DeadlineHeap<T>
    where T : class, IDeadlineOwner
{
    // Indexes start at 1, so that 0 means "not in the heap".
    private Entry[] _entries = new Entry[16];

    public int Count { get; private set; }

    public T[] Owners() => [.. _entries.Skip(1).Take(Count).Select(static entry => entry.Owner!)];

    public bool TryPeek([NotNullWhen(true)] out T? owner, out TimeSpan due)
    {
        (owner, due) = Count == 0 ? default : _entries[1];
        return owner is not null;
    }

    public void Set(T owner, TimeSpan due)
    {
        var index = owner.DeadlinePlace;
        if (index == 0)
        {
            index = ++Count;
            if (index == _entries.Length)
            {
                Array.Resize(ref _entries, 2 * index);
            }
        }

        Sift(new Entry(owner, due), index);
    }

    public void Remove(T owner)
    {
        var index = owner.DeadlinePlace;
        if (index == 0)
        {
            return;
        }

        Invariant.Require(ReferenceEquals(_entries[index].Owner, owner));
        owner.DeadlinePlace = 0;
        var last = _entries[Count];
        _entries[Count--] = default;
        if (index <= Count)
        {
            Sift(last, index);
        }
    }

    public void Clear()
    {
        for (; Count > 0; Count--)
        {
            _entries[Count].Owner.DeadlinePlace = 0;
            _entries[Count] = default;
        }
    }

    /// <summary>Stores an entry at an index, then sifts it up or down to restore the heap order.</summary>
    private void Sift(Entry entry, int index)
    {
        while (index > 1 && entry.Due < _entries[index / 2].Due)
        {
            Put(_entries[index / 2], index);
            index /= 2;
        }

        while (EarlierChildOf(index) is > 0 and var child && _entries[child].Due < entry.Due)
        {
            Put(_entries[child], index);
            index = child;
        }

        Put(entry, index);
    }

    private int EarlierChildOf(int index)
    {
        var child = 2 * index;
        if (child > Count)
        {
            return 0;
        }

        return child < Count && _entries[child + 1].Due < _entries[child].Due ? child + 1 : child;
    }

    private void Put(in Entry entry, int index)
    {
        _entries[index] = entry;
        entry.Owner.DeadlinePlace = index;
    }

    private readonly record struct Entry(T Owner, TimeSpan Due);
}
