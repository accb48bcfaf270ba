using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace LockActors.Client;

/// <summary>The leases that a client may keep. Hears which of them other clients want.</summary>
internal sealed class LeaseCache : ILeaseCache
{
    private const int Remembered = 64;

    private static readonly ConditionalWeakTable<LeaseCache, object?> Keepers = [];

    private readonly ConcurrentDictionary<LeaseId, HeldLease> _leases = new();
    private readonly ILockService _service;
    private readonly Action<Exception> _onFailure;

    // The last recalls: one may overtake the grant of its lease.
    private readonly Lock _gate = new();
    private readonly LeaseId[] _recalled = new LeaseId[Remembered];
    private int _next;
    private volatile bool _isClosed;

    /// <summary>A program that has released its locks may end without disposing anything.</summary>
    static LeaseCache() => AppDomain.CurrentDomain.ProcessExit += static (_, _) => CloseAll(null);

    public LeaseCache(ILockService service, Action<Exception> onFailure)
    {
        _service = service;
        _onFailure = onFailure;
        Keepers.Add(this, null);
    }

    /// <summary>How many leases this process keeps now without a holder.</summary>
    public static int CountIdle() =>
        Keepers.Sum(static keeper => keeper.Key._leases.Values.Count(static lease => lease.IsIdle));

    /// <summary>Gives back what is idle while that is still possible, and blocks for a second at most. No keeper is
    /// waited for twice.</summary>
    /// <param name="service">The service that is about to end; null for all.</param>
    public static void CloseAll(ILockService? service)
    {
        var ending = Keepers.Select(static each => each.Key)
            .Where(keeper => service is null || keeper._service == service).ToList();
        Task.WaitAny([Task.WhenAll(ending.Select(static keeper => keeper.CloseAsync()))], TimeSpan.FromSeconds(1));
        ending.ForEach(static keeper => Keepers.Remove(keeper));
    }

    public void Add(HeldLease lease)
    {
        _leases[lease.Id] = lease;
        if (_isClosed || WasRecalled(lease.Id))
        {
            Recall(lease);
        }
    }

    public void Remove(HeldLease lease) => _leases.TryRemove(lease.Id, out _);

    public void Recall(LeaseId lease)
    {
        lock (_gate)
        {
            _recalled[_next = (_next + 1) % Remembered] = lease;
        }

        if (_leases.TryGetValue(lease, out var kept))
        {
            ClientInstruments.OnRecalled();
            Recall(kept);
        }
    }

    /// <summary>Gives back what is idle, and keeps nothing any more.</summary>
    /// <returns>Completes with the service's answers.</returns>
    public Task CloseAsync()
    {
        _isClosed = true;
        return Task.WhenAll(_leases.Values.Select(static lease => lease.RecallAsync().AsTask()));
    }

    private void Recall(HeldLease lease) => BackgroundWork.Watch(lease.RecallAsync().AsTask(), _onFailure);

    private bool WasRecalled(LeaseId lease)
    {
        lock (_gate)
        {
            return Array.IndexOf(_recalled, lease) >= 0;
        }
    }
}
