using System.Diagnostics.CodeAnalysis;

namespace LockActors.Monitoring;

/// <summary>The newest events by sequence number, preceded by older failures and losses, which ordinary events do not
/// push out. Not thread-safe.</summary>
/// <typeparam name="T">The representation of an event.</typeparam>
internal sealed class EventRing<T>
{
    /// <summary>How many failures and losses are kept. They fit into a reader's first batch.</summary>
    public const int MaxProblems = 1_000;

    private readonly SequencedRingBuffer<T> _recent = new();
    private readonly Queue<(long Number, T Item)> _problems = new();
    private long _afterGap;

    /// <inheritdoc cref="SequencedRingBuffer{T}.Last"/>
    public long Last => _recent.Last;

    /// <summary>The number from which no event is missing.</summary>
    public long CompleteFrom => Math.Max(_afterGap, _recent.Oldest);

    /// <inheritdoc cref="SequencedRingBuffer{T}.Add"/>
    public bool Add(T item, LockEventKind kind, [MaybeNullWhen(false)] out T overwritten)
    {
        if (kind.IsProblem())
        {
            _problems.Enqueue((Last + 1, item));
            if (_problems.Count > MaxProblems)
            {
                _problems.Dequeue();
            }
        }

        return _recent.Add(item, out overwritten);
    }

    /// <summary>Skips a number, so that readers notice a time in which ordinary events were not recorded.</summary>
    public void MarkGap()
    {
        _recent.Skip();
        _afterGap = Last + 1;
    }

    /// <summary>The events that are still kept, from a number on.</summary>
    public IEnumerable<(long Number, T Item)> From(long first)
    {
        if (first < CompleteFrom)
        {
            foreach (var problem in _problems.Where(each => each.Number >= first && each.Number < CompleteFrom))
            {
                yield return problem;
            }
        }

        for (var number = Math.Max(first, CompleteFrom); number <= Last; number++)
        {
            yield return (number, _recent[number]);
        }
    }
}
