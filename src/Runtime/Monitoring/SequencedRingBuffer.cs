using System.Diagnostics.CodeAnalysis;

namespace LockActors.Monitoring;

/// <summary>A ring buffer whose items are addressed by sequence number, starting at 1. A new item overwrites the
/// oldest. Not thread-safe.</summary>
/// <typeparam name="T">The item type.</typeparam>
internal sealed class SequencedRingBuffer<T>
{
    public const int Capacity = 8192;

    // Allocated with the first item, because most buffers are never written.
    private T[] _items = [];

    /// <summary>The number of the newest item; 0 for none.</summary>
    public long Last { get; private set; }

    /// <summary>The sequence number of the oldest item that may still be buffered.</summary>
    public long Oldest => Math.Max(1, Last - Capacity + 1);

    /// <summary>The item with a sequence number from <see cref="Oldest"/> to <see cref="Last"/>.</summary>
    public T this[long number] => _items[number % Capacity];

    /// <summary>Adds an item.</summary>
    /// <param name="overwritten">The item that was overwritten.</param>
    /// <returns>Whether an item was overwritten.</returns>
    public bool Add(T item, [MaybeNullWhen(false)] out T overwritten)
    {
        if (_items.Length == 0)
        {
            _items = new T[Capacity];
        }

        var isFull = Last >= Capacity;
        Last++;
        ref var slot = ref _items[Last % Capacity];
        overwritten = isFull ? slot : default;
        slot = item;
        return isFull;
    }

    /// <summary>Consumes one sequence number to mark items that were not recorded. Its item has the default
    /// value.</summary>
    public void Skip() => Add(default!, out _);
}
