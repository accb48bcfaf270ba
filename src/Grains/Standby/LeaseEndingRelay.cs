using System.Collections.Concurrent;
using LockActors.Contracts;

namespace LockActors.Grains;

/// <summary>Forwards the releases and revokes of this silo's standbys to the other silos, for leases whose holders the
/// store does not list. A silo that resumes would otherwise count those locks as held until they expire.</summary>
internal sealed class LeaseEndingRelay(PeerSilos peers)
{
    /// <summary>Bounds the memory for a silo that is silent for long. Its own leases are among the first to end.
    /// </summary>
    private const int MaxEndings = 100_000;

    private const int EndingsPerMessage = 500;

    private readonly ConcurrentDictionary<SiloAddress, Outbox> _outboxes = new();

    public bool IsEmpty => _outboxes.Values.All(static outbox => outbox.Endings.IsEmpty);

    public void Add(LeaseEnding ending)
    {
        foreach (var silo in peers.Active)
        {
            if (_outboxes.GetOrAdd(silo, static _ => new()).Endings is { Count: < MaxEndings } endings)
            {
                endings.Enqueue(ending);
            }
        }
    }

    /// <summary>Starts to send each responsive silo its endings, unless that is in progress.</summary>
    /// <returns>A task that fails if some have not arrived. The next call sends them again.</returns>
    public Task SendAsync()
    {
        _outboxes.Keys.Except(peers.Active).ToList().ForEach(left => _outboxes.TryRemove(left, out _));
        var open = _outboxes.IntersectBy(peers.Responsive, static one => one.Key).ToList();
        foreach (var (silo, outbox) in open.Where(static one => one.Value.Sending.IsCompleted))
        {
            outbox.Sending = SendAsync(silo, outbox.Endings);
        }

        return Task.WhenAll(open.Select(static one => one.Value.Sending)).Observed();
    }

    private static IEnumerable<LeaseEnding> Take(ConcurrentQueue<LeaseEnding> endings)
    {
        for (var count = endings.Count; count > 0 && endings.TryDequeue(out var ending); count--)
        {
            yield return ending;
        }
    }

    private async Task SendAsync(SiloAddress silo, ConcurrentQueue<LeaseEnding> endings)
    {
        foreach (var batch in Take(endings).Chunk(EndingsPerMessage))
        {
            try
            {
                await peers.CallAsync(silo, grain => grain.ApplyEndingsAsync(batch)).ConfigureAwait(false);
            }
            catch (Exception error) when (GrainCallErrors.IsOutage(error))
            {
                batch.Where(static ending => ending.MayRunTwice).ToList().ForEach(endings.Enqueue);
                throw;
            }
        }
    }

    private sealed class Outbox
    {
        public ConcurrentQueue<LeaseEnding> Endings { get; } = new();

        public Task Sending { get; set; } = Task.CompletedTask;
    }
}
