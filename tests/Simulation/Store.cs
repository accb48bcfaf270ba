using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Simulation;

/// <summary>The lease store that all processes share.</summary>
internal sealed class Store(SimulationRun run)
{
    private readonly List<StoreLine> _lines = [];
    private readonly List<(TimeSpan Ttl, TimeSpan Until)> _inherited = [];
    private readonly HashSet<LeaseId> _claimedShared = [];
    private readonly Node _node = run.NewNode("store", TimeSpan.Zero);
    private SimLeaseStore _leases = new();

    /// <summary>The state before the last write.</summary>
    private SimLeaseStore _replica = new();
    private bool _isUnwrittenSinceFailover;
    private TimeSpan _graceUntil;

    /// <summary>How long nothing is granted after <see cref="Restart"/> and <see cref="FailOver"/>.</summary>
    public TimeSpan GracePeriod { get; set; }

    public bool IsFree => _leases.LeaseAt(_node.Monotonic()).IsNone;

    public StoredState Load()
    {
        var state = _leases.Load(_node.Monotonic());
        return _isUnwrittenSinceFailover && state.Lease is { Lease.IsOfGroup: true } shared
            ? new(IsKnown: true, shared with { MayHaveEnded = true }, state.Fence)
            : state;
    }

    public StoreLine Connect(Node process)
    {
        _lines.Add(new(run, process) { Address = (ushort)_lines.Count });
        return _lines[^1];
    }

    /// <summary>The longest TTL that a holder may have since a moment without having asked for it. A process that
    /// claims another's lease never writes less than the lease has left. An upgrade keeps its reader's deadline, which
    /// includes the allowance for drift. A reader that confirms at a
    /// process which claimed the shared lease gets that lease's TTL, because a confirmation names none.</summary>
    public TimeSpan LongestInheritedTtl(TimeSpan since) =>
        _inherited.Where(lease => lease.Until > since).Select(static lease => lease.Ttl).DefaultIfEmpty().Max();

    /// <summary>The store restarts without the lease, and sometimes without the fencing counter.</summary>
    public void LoseData()
    {
        run.Log.NoteFault();
        run.Trail?.Add("the store loses its data");
        _leases.LoseData(withFence: run.Simulator.Chance(0.3));
        _lines.ForEach(static line => line.NoticeRestart());
    }

    /// <summary>The store restarts empty.</summary>
    public void Restart() => ContinueFrom(new());

    /// <summary>A replica that lacks the last write becomes the master.</summary>
    public void FailOver() => ContinueFrom(_replica);

    /// <summary>A client outside the service takes the key, if it is free.</summary>
    public void TakeFromOutside(TimeSpan ttl)
    {
        if (_leases.TakeFromOutside(ttl, _node.Monotonic()))
        {
            run.Trail?.Add($"a foreign client takes the key for {ttl}");
            run.Holders.BeginOutside(_node.EndOf(ttl));
        }
    }

    /// <param name="from">Who asks.</param>
    /// <param name="effect">For what.</param>
    public StoreReply Apply(Node from, in StoreEffect effect)
    {
        if (effect.Verb is StoreVerb.Place or StoreVerb.Replace && run.Simulator.Now < _graceUntil)
        {
            return StoreReply.Failed;
        }

        var before = _leases.Copy();
        var reply = _leases.Apply(effect, _node.Monotonic());
        if (reply.Outcome == StoreOutcome.Done && effect is not { Verb: StoreVerb.Extend, Ttl.Ticks: 0 })
        {
            (_replica, _isUnwrittenSinceFailover) = (before, false);
        }

        NoteInheritedTtl(effect);
        run.Trail?.Add(
            $"{from}: {effect.Verb} {Short(effect.Lease)} (old {Short(effect.Old)}), token {effect.Token}, "
            + $"for {effect.Ttl}: {reply.Outcome} {reply.Refusal.Kind}, fence {_leases.Fence}");
        var tag = _leases.LeaseAt(_node.Monotonic()).Tag;
        var isWanted = reply is { Outcome: StoreOutcome.Refused, Refusal.Kind: StoreRefusalKind.HeldByOther }
            || effect is { Verb: StoreVerb.Extend, Ttl.Ticks: 0 };
        if (!run.Loops || !isWanted || !tag.MayBeIdle)
        {
            return reply;
        }

        _lines.ElementAtOrDefault(tag.Address)?.Recall(from);
        return reply with { Refusal = reply.Refusal with { Tag = tag } };
    }

    private static string Short(LeaseId lease) => $"{lease.Reveal()[12..16]}.{lease.Reveal()[16..22]}";

    private void ContinueFrom(SimLeaseStore data)
    {
        (_leases, _replica, _isUnwrittenSinceFailover) = (data, data.Copy(), true);
        _graceUntil = run.Simulator.Now + GracePeriod;
        _lines.ForEach(static line => line.NoticeRestart());
    }

    private void NoteInheritedTtl(in StoreEffect effect)
    {
        if (effect is { Verb: StoreVerb.Extend, Old.IsOfGroup: true })
        {
            _claimedShared.Add(effect.Lease);
        }

        var isClaimed = effect.MoreTokens > 0 || _claimedShared.Contains(effect.Lease);
        var isUpgrade = effect.Verb == StoreVerb.Replace && effect.Old.IsOfGroup && effect.Lease.IsIn(effect.Old);
        if (isClaimed || isUpgrade)
        {
            _inherited.Add((effect.Ttl, _node.EndOf(effect.Ttl)));
        }
    }
}
