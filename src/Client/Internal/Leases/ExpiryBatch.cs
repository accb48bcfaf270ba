namespace LockActors.Client;

/// <summary>Ends the leases whose validity is over at the same time. All their holders are signalled before any loss
/// is logged or counted, because the store is about to grant those locks again.</summary>
/// <param name="onFailure">Called if a logger or a listener throws.</param>
internal sealed class ExpiryBatch(Action<Exception> onFailure)
{
    /// <summary>More losses are recorded on the thread pool, so that a slow logger delays no later signal.</summary>
    private const int MaxRecordedInline = 16;

    private readonly Lock _gate = new();
    private List<HeldLease> _expired = [];

    /// <summary>Adds an expired lease. Nothing happens before <see cref="Signal"/>.</summary>
    public void Add(HeldLease lease)
    {
        lock (_gate)
        {
            _expired.Add(lease);
        }
    }

    public void Signal()
    {
        List<HeldLease> expired;
        lock (_gate)
        {
            if (_expired.Count == 0)
            {
                return;
            }

            expired = _expired;
            _expired = [];
        }

        LossSignal.Fire(expired);
        if (expired.Count <= MaxRecordedInline)
        {
            Record(expired);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(Record, expired, preferLocal: false);
        }
    }

    private void Record(List<HeldLease> expired) =>
        expired.ForEach(lease => BackgroundWork.Guard(lease.LoseIfOver, onFailure));
}
