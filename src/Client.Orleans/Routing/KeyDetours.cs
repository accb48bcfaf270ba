using System.Collections.Concurrent;
using LockActors.Contracts;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Orleans;

/// <summary>Finds a detour for a single key, whose grain answers only through another silo. A silo or a gateway holds
/// all calls of a grain while it looks that grain up, for 30 s if the lookup is lost. It still answers its pings, so no
/// survey finds it silent.</summary>
internal sealed class KeyDetours(IRoutes routes, TimeProvider time, ILogger? log)
{
    /// <summary>The most keys that are watched at once, which bounds the pings in an overloaded cluster.</summary>
    public const int MaxKeys = 64;

    /// <summary>How long a call is unanswered before its grain is pinged. It exceeds the longest long poll.</summary>
    public static readonly TimeSpan SuspectAfter = TimeSpan.FromSeconds(2);

    /// <summary>The watched keys. The detour is null while none is known to work.</summary>
    private readonly ConcurrentDictionary<LockKey, Detour?> _watched = new();

    private readonly SuspendableFeature _logging = new(time);
    private int _count;

    public Detour? Of(LockKey key) => Volatile.Read(ref _count) > 0 ? _watched.GetValueOrDefault(key) : null;

    /// <summary>Pings a grain, and keeps a detour to it for as long as that ping is unanswered.</summary>
    /// <param name="isNeeded">Whether calls still go straight to their grains, because no silo is silent.</param>
    public void Watch(LockKey key, ILockGrain grain, Func<bool> isNeeded)
    {
        if (Interlocked.Increment(ref _count) <= MaxKeys && routes.OtherHosts.Any() && _watched.TryAdd(key, null))
        {
            _ = WatchAsync(key, grain, isNeeded).Observed();
        }
        else
        {
            Interlocked.Decrement(ref _count);
        }
    }

    /// <summary>The cancellation of no request changes nothing, and does not wait for the lease store.</summary>
    private static ValueTask<CancelOutcome> PingAsync(ILockGrain grain) => grain.CancelAsync(Guid.Empty);

    private async Task WatchAsync(LockKey key, ILockGrain grain, Func<bool> isNeeded)
    {
        try
        {
            Queue<SiloAddress> relays = new(routes.OtherHosts.Shuffle());
            var direct = PingAsync(grain).AsTask().Observed();
            while (await StaysUnansweredAsync(direct).ConfigureAwait(false) && isNeeded())
            {
                var candidate = _watched[key] ?? new(routes.NewRoute(), new(), time) { Relay = relays.Peek() };
                if (!await TryAsync(key, candidate, direct).ConfigureAwait(false))
                {
                    relays.Enqueue(relays.Dequeue());
                }
            }
        }
        finally
        {
            _watched.TryRemove(key, out _);
            Interlocked.Decrement(ref _count);
        }
    }

    /// <summary>Pings a grain on a detour, which the key then takes if it has answered first.</summary>
    private async Task<bool> TryAsync(LockKey key, Detour candidate, Task direct)
    {
        var ping = candidate.CallAsync<ILockGrain, CancelOutcome>(key, PingAsync, caller: default).Observed();
        await StaysUnansweredAsync(ping).ConfigureAwait(false);
        var isBetter = ping.IsCompletedSuccessfully && !direct.IsCompleted;

        // A grain that resumes answers both pings in any order, so only a detour that lasts is logged.
        if (isBetter && _watched[key] == candidate && _logging.IsAvailable)
        {
            _logging.Suspend();
            log?.KeyRelayed(key.Value, candidate.Relay!);
        }

        _watched[key] = isBetter ? candidate : null;
        return isBetter;
    }

    private async Task<bool> StaysUnansweredAsync(Task ping)
    {
        await ping.WaitAsync(LockRequest.OverdueAfter, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !ping.IsCompleted;
    }
}
