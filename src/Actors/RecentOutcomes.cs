using LockActors.Engine;

namespace LockActors.Actors;

/// <summary>How the last requests of keys without an actor ended, for their next actors: for a time, and of so many
/// keys; the oldest goes first. Safe to use from any thread.</summary>
/// <param name="memory">How long they are remembered.</param>
internal sealed class RecentOutcomes(TimeSpan memory)
{
    /// <summary>100,000 keys, of about 200 bytes each.</summary>
    private const int Capacity = 100_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<LockKey, EndedRequests> _ended = [];
    private readonly Queue<(LockKey Key, TimeSpan At)> _oldest = new();

    /// <summary>Keeps what the last actor of a key remembered, if that still counts.</summary>
    public void Add(LockKey key, EndedRequests ended, TimeSpan now)
    {
        if (now - ended.At >= memory)
        {
            return;
        }

        lock (_gate)
        {
            _ended[key] = ended;
            _oldest.Enqueue((key, ended.At));
            while (_oldest.TryPeek(out var oldest) && (now - oldest.At > memory || _oldest.Count > Capacity))
            {
                _oldest.Dequeue();
                if (_ended.TryGetValue(oldest.Key, out var kept) && kept.At == oldest.At)
                {
                    _ended.Remove(oldest.Key);
                }
            }
        }
    }

    /// <summary>Gives back what the last actor of a key remembered; null when that is forgotten.</summary>
    public EndedRequests? Take(LockKey key, TimeSpan now)
    {
        lock (_gate)
        {
            return _ended.Remove(key, out var ended) && now - ended.At <= memory ? ended : null;
        }
    }
}
