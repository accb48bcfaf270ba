using System.Diagnostics.CodeAnalysis;

namespace LockActors;

/// <summary>A binary heap of deadlines, the earliest first, in which each owner knows its place: so one that is no
/// longer needed is taken out at once. <see cref="PriorityQueue{TElement, TPriority}"/> would have to search for
/// it.</summary>
/// <typeparam name="T">Whose deadlines they are.</typeparam>
internal sealed class DeadlineHeap<T>
    where T : class, IDeadlineOwner
{
    // Places count from 1, so that 0 is none.
    private Entry[] _entries = new Entry[16];

    public int Count { get; private set; }

    public bool TryPeek([NotNullWhen(true)] out T? owner, out TimeSpan due)
    {
        (owner, due) = Count == 0 ? default : _entries[1];
        return owner is not null;
    }

    public void Set(T owner, TimeSpan due)
    {
        var place = owner.DeadlinePlace;
        if (place == 0)
        {
            place = ++Count;
            if (place == _entries.Length)
            {
                Array.Resize(ref _entries, 2 * place);
            }
        }

        Settle(new Entry(owner, due), place);
    }

    public void Remove(T owner)
    {
        var place = owner.DeadlinePlace;
        if (place == 0)
        {
            return;
        }

        Invariant.Require(ReferenceEquals(_entries[place].Owner, owner));
        owner.DeadlinePlace = 0;
        var last = _entries[Count];
        _entries[Count--] = default;
        if (place <= Count)
        {
            Settle(last, place);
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

    /// <summary>Puts an entry at a place, or where it belongs above or below.</summary>
    private void Settle(Entry entry, int place)
    {
        while (place > 1 && entry.Due < _entries[place / 2].Due)
        {
            Put(_entries[place / 2], place);
            place /= 2;
        }

        while (EarlierChildOf(place) is > 0 and var child && _entries[child].Due < entry.Due)
        {
            Put(_entries[child], place);
            place = child;
        }

        Put(entry, place);
    }

    private int EarlierChildOf(int place)
    {
        var child = 2 * place;
        return child > Count ? 0
            : child < Count && _entries[child + 1].Due < _entries[child].Due ? child + 1
            : child;
    }

    private void Put(in Entry entry, int place)
    {
        _entries[place] = entry;
        entry.Owner.DeadlinePlace = place;
    }

    private readonly record struct Entry(T Owner, TimeSpan Due);
}
