using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace LockActors.Client;

/// <summary>Tracks the cacheable leases of a client, and dispatches recalls to them.</summary>
internal sealed class LeaseCache : ILeaseCache
{
    private const int Remembered = 64;

    private static readonly ConditionalWeakTable<LeaseCache, object?> Caches = [];

    private readonly ConcurrentDictionary<LeaseId, LeaseReuse> _leases = new();
    private readonly ILockService _service;
    private readonly ClientInstruments _instruments;
    private readonly Action<Exception> _onFailure;

    // The most recent recalls, because a recall can arrive before the grant of its lease.
    private readonly Lock _gate = new();
    private readonly LeaseId[] _recalled = new LeaseId[Remembered];
    private int _next;
    private volatile bool _isClosed;

    /// <summary>Releases cached leases at process exit, because a program may exit without disposing its
    /// client.</summary>
    static LeaseCache() => AppDomain.CurrentDomain.ProcessExit += static (_, _) => CloseAll(null);

    public LeaseCache(ILockService service, ClientInstruments instruments, Action<Exception> onFailure)
    {
        _service = service;
        _instruments = instruments;
        _onFailure = onFailure;
        Caches.Add(this, null);
    }

    /// <summary>The number of idle cached leases in this process.</summary>
    public static int CountIdle() =>
        Caches.Sum(static cache => cache.Key._leases.Values.Count(static lease => lease.IsIdle));

    /// <summary>Releases idle leases while that is still possible, blocking for at most a second. No cache is waited
    /// for twice.</summary>
    /// <param name="service">The service that is shutting down; null for all.</param>
    public static void CloseAll(ILockService? service)
    {
        var ending = Caches.Select(static each => each.Key)
            .Where(cache => service is null || cache._service.Find(service.GetType()) == service).ToList();
        Task.WaitAny([Task.WhenAll(ending.Select(static cache => cache.CloseAsync()))], TimeSpan.FromSeconds(1));
        ending.ForEach(static cache => Caches.Remove(cache));
    }

    public void Add(LeaseReuse lease)
    {
        _leases[lease.Id] = lease;
        if (_isClosed || WasRecalled(lease.Id))
        {
            Recall(lease);
        }
    }

    public void Remove(LeaseReuse lease) => _leases.TryRemove(lease.Id, out _);

    public void Recall(LeaseId lease)
    {
        lock (_gate)
        {
            _next = (_next + 1) % Remembered;
            _recalled[_next] = lease;
        }

        if (_leases.TryGetValue(lease, out var cached))
        {
            _instruments.OnRecalled();
            Recall(cached);
        }
    }

    /// <summary>Releases idle leases and stops caching.</summary>
    /// <returns>Completes when the service has replied.</returns>
    public Task CloseAsync()
    {
        _isClosed = true;
        return Task.WhenAll(_leases.Values.Select(static lease => lease.RecallAsync().AsTask()));
    }

    private void Recall(LeaseReuse lease) => BackgroundWork.Watch(lease.RecallAsync().AsTask(), _onFailure);

    private bool WasRecalled(LeaseId lease)
    {
        lock (_gate)
        {
            return Array.IndexOf(_recalled, lease) >= 0;
        }
    }
}
