using System.Collections.Concurrent;

namespace LockActors.Client;

/// <summary>Passes the losses that a lock service reports to the leases of its client. They are rare, so the leases are
/// searched, once for all losses that have arrived, instead of being indexed at every grant.</summary>
internal sealed class ReportedLosses(ClientRuntime runtime) : ILeaseLossListener
{
    private readonly ConcurrentQueue<LeaseId> _reported = new();
    private bool _isScheduled;

    public void OnLost(LeaseId lease)
    {
        _reported.Enqueue(lease);
        if (!Interlocked.Exchange(ref _isScheduled, true))
        {
            BackgroundWork.Watch(BackgroundWork.Detach(() => Task.Run(Deliver)), runtime.Log.BackgroundWorkFailed);
        }
    }

    private void Deliver()
    {
        var leases = runtime.Timer.Owners();
        Interlocked.Exchange(ref _isScheduled, false);
        var lost = new HashSet<LeaseId>();
        while (_reported.TryDequeue(out var id))
        {
            lost.Add(id);
        }

        foreach (var lease in leases.Where(lease => lost.Contains(lease.Id)))
        {
            lease.Apply(new RenewReply(RenewOutcome.Lost, Reason: EndReason.Lost));
        }
    }
}
