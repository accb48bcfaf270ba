using LockActors.Wire;

namespace LockActors.Server.Security;

/// <summary>Tracks the locks and waiters under one API key's prefixes: the service's latest listing, plus the requests
/// that this server has admitted since.</summary>
internal sealed class TenantUsage(ApiKeyEntry entry, ILockService service, TimeProvider time)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(1);

    /// <summary>How long a waiter stays admitted after its last request. This is longer than any long poll, so an
    /// active waiter always returns sooner.</summary>
    private static readonly TimeSpan WaiterRetention = TimeSpan.FromMinutes(2);

    private readonly SemaphoreSlim _reading = new(1);
    private readonly Lock _gate = new();
    private readonly Dictionary<(LockKey, RequestId), (TimeSpan First, TimeSpan Last, bool Waits)> _waiting = [];
    private HashSet<LockKey> _keys = [];

    /// <summary>When the last listing started. It includes everything before that time.</summary>
    private TimeSpan _askedAt = TimeSpan.MinValue;

    /// <summary>When the last listing finished, which may be much later.</summary>
    private TimeSpan _readAt = TimeSpan.MinValue;
    private TimeSpan _endedAt = TimeSpan.MinValue;
    private int _listed;

    /// <summary>Admits a request within the quotas, or returns why it cannot. A request that is already waiting stays
    /// admitted.</summary>
    /// <param name="caller">The API key, which may be another key of the same name with its own limits.</param>
    public async ValueTask<string?> TakeAsync(
        ApiKeyEntry caller, LockKey key, LockRequest request, CancellationToken cancellationToken)
    {
        await RefreshAsync(IsFresh, cancellationToken).ConfigureAwait(false);
        if (Take(caller, key, request) is null)
        {
            return null;
        }

        // Locks may have been released since; never reject a client on a stale listing.
        await RefreshAsync(HasAllEnds, cancellationToken).ConfigureAwait(false);
        return Take(caller, key, request);
    }

    private string? Take(ApiKeyEntry caller, LockKey key, LockRequest request)
    {
        lock (_gate)
        {
            var now = time.Monotonic();
            if (_waiting.TryGetValue((key, request.Id), out var known) && now - known.Last <= WaiterRetention)
            {
                _waiting[(key, request.Id)] = known with { Last = now };
                return null;
            }

            var isUsed = _keys.Contains(key);
            if (!isUsed && _keys.Count >= caller.MaxLocks)
            {
                return $"{caller.Name} uses {_keys.Count} locks; its limit is {caller.MaxLocks}.";
            }

            var waiters = _listed + _waiting.Values.Count(seen => seen.Waits && seen.First >= _askedAt);
            var waits = isUsed && request.Wait > TimeSpan.Zero;
            if (waits && waiters >= caller.MaxWaiters)
            {
                return $"{caller.Name} has {waiters} waiters; its limit is {caller.MaxWaiters}.";
            }

            _keys.Add(key);
            _waiting[(key, request.Id)] = (now, now, waits);
            return null;
        }
    }

    /// <summary>Records the outcome of an admitted request.</summary>
    public void Conclude(LockKey key, RequestId request, LockOutcome outcome)
    {
        lock (_gate)
        {
            if (outcome != LockOutcome.Queued)
            {
                _waiting.Remove((key, request));
            }
            else if (_waiting.TryGetValue((key, request), out var known))
            {
                _waiting[(key, request)] = known with { Waits = true };
            }

            if (outcome is not (LockOutcome.Granted or LockOutcome.Queued))
            {
                // The next listing will show whether the lock is in use.
                _endedAt = time.Monotonic();
            }
        }
    }

    /// <summary>Records that a lease ended, so the last listing may overcount.</summary>
    public void OnEnded()
    {
        lock (_gate)
        {
            _endedAt = time.Monotonic();
        }
    }

    /// <summary>Records that a request was cancelled.</summary>
    public void OnCancelled(LockKey key, RequestId request) => Conclude(key, request, LockOutcome.Ended);

    private async ValueTask RefreshAsync(Func<bool> isGood, CancellationToken cancellationToken)
    {
        if (isGood())
        {
            return;
        }

        await _reading.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (!isGood())
            {
                await ReadAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            _reading.Release();
        }
    }

    private bool IsFresh()
    {
        lock (_gate)
        {
            return _readAt > TimeSpan.MinValue && time.Monotonic() - _readAt < Fresh;
        }
    }

    private bool HasAllEnds()
    {
        lock (_gate)
        {
            return _askedAt > _endedAt;
        }
    }

    private async ValueTask ReadAsync(CancellationToken cancellationToken)
    {
        var keys = new HashSet<LockKey>();
        var waiters = 0;
        var asked = time.Monotonic();
        await foreach (var page in service.PagesAsync(entry, cancellationToken).ConfigureAwait(false))
        {
            foreach (var found in page.Locks)
            {
                keys.Add(found.Key);
                waiters += found.WaiterCount - found.WaitingOnSilos;
            }
        }

        lock (_gate)
        {
            _keys = keys;
            _listed = waiters;
            _askedAt = asked;
            _readAt = time.Monotonic();
            foreach (var (request, seen) in _waiting.ToList())
            {
                if (asked - seen.Last > WaiterRetention)
                {
                    _waiting.Remove(request);
                }
                else if (seen.First >= asked)
                {
                    // Admitted while the listing was in progress, so it may be missing from it.
                    _keys.Add(request.Item1);
                }
            }
        }
    }
}
