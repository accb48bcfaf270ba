namespace LockActors.Engine;

/// <summary>The outcomes that a busy lock has pushed out of its <see cref="EndedRequestRing"/>, which may cover only
/// milliseconds. A late copy of an acquire would otherwise take the lock for a caller that has left.</summary>
/// <remarks>It keeps two generations, and drops the older one when the newer is full or old.</remarks>
internal sealed class DisplacedOutcomes
{
    /// <summary>The ids of 2,048 requests, and those of their leases.</summary>
    private const int GenerationSize = 4096;

    private static readonly TimeSpan GenerationTime = TimeSpan.FromSeconds(6);

    private Dictionary<Guid, EndReason> _newer = [];
    private Dictionary<Guid, EndReason> _older = [];
    private TimeSpan _newerUntil = LongAgo;

    public void Add(in EndedRequest ended, TimeSpan now)
    {
        if (_newer.Count >= GenerationSize || _newerUntil <= now)
        {
            // A lock that stays busy reuses its memory, and any other frees it.
            var next = _newerUntil <= now ? [] : _older;
            next.Clear();
            _older = _newer;
            _newer = next;
            _newerUntil = now + GenerationTime;
        }

        _newer[ended.Request.Value] = ended.Reason;
        _newer[ended.Lease.ToBits()] = ended.Reason;
    }

    /// <param name="id">The bits of a request id or a lease id.</param>
    public EndReason ReasonOf(Guid id) =>
        id == Guid.Empty ? EndReason.None : _newer.GetValueOrDefault(id, _older.GetValueOrDefault(id));
}
