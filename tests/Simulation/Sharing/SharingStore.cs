using LockActors.Actors;
using LockActors.Engine;

namespace LockActors.Simulation.Sharing;

/// <summary>The store of all lock services. It restarts empty or from a snapshot, and then has a grace period.
/// </summary>
internal sealed class SharingStore(Simulator simulator, SharingHistory history, Trail? trail)
{
    public static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(3);

    private readonly Dictionary<LeaseId, TimeSpan> _releasedAt = [];
    private StoredLock _lock = new();
    private TimeSpan _graceUntil;

    public event Action? Restarted;

    public TimeSpan GraceLeft => _graceUntil - simulator.Now;

    public StoredLock Snapshot() => _lock with { };

    public void Restart(StoredLock snapshot)
    {
        trail?.Add($"the store restarts with {Describe(snapshot)}");
        history.Restarts.Add(simulator.Now);
        history.Returned.AddRange(snapshot.Leases.Except(_lock.Leases)
            .Select(lease => (simulator.Now, lease, _releasedAt.GetValueOrDefault(lease.Id))));
        _lock = snapshot with { MayHaveEnded = true };
        _graceUntil = simulator.Now + GracePeriod;
        Restarted?.Invoke();
    }

    public StoredState Load()
    {
        _lock.Expire(simulator.Now);
        return _lock.Load(simulator.Now);
    }

    public StoreReply Apply(Node process, StoreEffect effect)
    {
        var now = simulator.Now;
        _lock.Expire(now);
        var before = _lock.Leases;
        var reply = effect.Verb switch
        {
            StoreVerb.Extend => _lock.Extend(effect, process, GraceLeft > TimeSpan.Zero, now),
            StoreVerb.Remove => _lock.Remove(effect, now),
            _ => GraceLeft > TimeSpan.Zero ? StoreReply.Failed : _lock.Place(effect, process, now),
        };
        if (reply.Outcome == StoreOutcome.Done && effect.IsRevoke)
        {
            history.Revokes.AddRange(before.Select(lease => (now, lease.Owner)));
        }
        else if (reply.Outcome == StoreOutcome.Done && effect.Verb == StoreVerb.Remove)
        {
            _releasedAt.TryAdd(effect.Lease, now);
        }
        else if (reply.Outcome == StoreOutcome.Refused && effect is { Verb: StoreVerb.Extend, Ttl.Ticks: > 0 }
            && GraceLeft > TimeSpan.Zero)
        {
            history.RefusedRestores.Add((now, process));
        }

        reply = effect is { Verb: StoreVerb.Extend, Ttl.Ticks: > 0 } && GraceLeft > TimeSpan.Zero
            ? reply.InGracePeriod(effect)
            : reply;
        trail?.Add($"{process}: {(effect.Shortens ? "Shorten" : effect.Verb)} for {effect.Ttl.TotalSeconds:0.0}: "
            + $"{reply.Outcome} {reply.Refusal.Kind}, {Describe(_lock)}");
        return reply;
    }

    private static string Describe(StoredLock stored) => $"[{string.Join(", ", stored.Leases.Select(
        static each => $"{each.Owner} x{each.Permits} until {each.Until.TotalSeconds:0.0}"))}]";
}
