using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Decisions;

/// <summary>The lease store of a history, with its faults.</summary>
internal sealed class RandomStore(Random random)
{
    private SimLeaseStore _leases = new();
    private SimLeaseStore _replica = new();

    public StoredState Load(TimeSpan now) => _leases.Load(now);

    public StoreReply Apply(in StoreEffect effect, TimeSpan now) => effect.Verb switch
    {
        StoreVerb.Load => StoreReply.Done,
        StoreVerb.RemoveOverlong => StoreReply.Refused(StoreRefusalKind.Absent),
        _ => _leases.Apply(effect, now),
    };

    /// <summary>Sometimes the store fails, loses data, or has been changed by others.</summary>
    public StoreReply ApplyWithFaults(in StoreEffect effect, TimeSpan now)
    {
        switch (random.Next(12))
        {
            case 0:
                return StoreReply.Failed;
            case 1 when random.Next(3) == 0:
                _leases.LoseData(withFence: random.Next(2) == 0);
                break;
            case 2:
                Apply(effect, now);
                return StoreReply.Failed;
            case 3:
                _leases.TakeFromOutside(TimeSpan.FromSeconds(random.Next(20) == 0 ? 10_000 : 1), now);
                break;
            case 4 when effect is { Verb: StoreVerb.Place, Limit: > 0 }:
                return StoreReply.Refused(StoreRefusalKind.OtherLimit, fence: new(7));
            case 5:
                return Apply(effect, now) with { OthersWait = true };
        }

        return Apply(effect, now);
    }

    public void KeepReplica() => _replica = _leases.Copy();

    /// <summary>Goes back to the last replica, or to an empty store.</summary>
    public void FailOver() => (_leases, _replica) = (_replica, new());

    /// <summary>Another instance removes the lease, as it does when the holder releases through it.</summary>
    public void ReleaseElsewhere(TimeSpan now)
    {
        if (_leases.LeaseAt(now) is { IsNone: false } lease)
        {
            var removal = new StoreEffect { Verb = StoreVerb.Remove, Lease = lease, OldLeftAtMost = TimeSpan.MaxValue };
            _leases.Apply(removal with { UnsharedEpoch = StoreEffect.NoEpoch }, now);
        }
    }

    /// <summary>Gives a machine the outcome of its store call, as an actor does.</summary>
    public Decision Feed(LockMachine machine, in StoreEffect effect, in StoreReply reply, Moment now)
    {
        var state = Load(now.Monotonic);
        return reply.Outcome switch
        {
            StoreOutcome.Done when effect.Verb == StoreVerb.Load =>
                machine.StoreLoaded(state.Lease is { } lease ? [lease] : [], state.Fence, now),
            StoreOutcome.Done => machine.StoreDone(
                now,
                joined: default,
                reply.OthersWait && machine.SharesReaders,
                permits: effect.Batch?.Quotas.LastOrDefault() ?? 0,
                effect.LastToken),
            StoreOutcome.Refused => machine.StoreRefused(reply.Refusal, now),
            _ => machine.StoreFailed(now),
        };
    }
}
