using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Simulation.Unrouted;

/// <summary>The lease store of both silos.</summary>
internal sealed class UnroutedStore(UnroutedSimulation run)
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(3);

    private SimLeaseStore _leases = new();
    private Node? _lastWriter;
    private TimeSpan _graceUntil;
    private bool _isDown;

    public RestoredLease? Lease => _leases.Load(Now).Lease;

    public TimeSpan LastDataLossAt { get; private set; }

    /// <summary>When a shared lease was last replaced with that of its only reader.</summary>
    public TimeSpan LastUpgradeAt { get; private set; }

    private TimeSpan Now => run.Simulator.Now;

    /// <summary>Whether a silo has made the last change, and therefore knows every holder.</summary>
    public bool IsLastWriter(Node silo) => _lastWriter == silo;

    public void Stop()
    {
        run.Trail?.Add("    store GOES DOWN");
        _isDown = true;
    }

    public void RestartEmpty()
    {
        run.Trail?.Add("    store RESTARTS EMPTY");
        (_leases, _lastWriter, _isDown) = (new(), null, false);
        (LastDataLossAt, _graceUntil) = (Now, Now + GracePeriod);
        run.Grain.StoreConnection.NoticeRestart();
        run.Standby.StoreConnection.NoticeRestart();
    }

    public StoredState Load(Node silo)
    {
        run.Trail?.Add($"    store: {silo} loads {(_isDown ? "in vain" : Describe())}");
        return _isDown ? StoredState.Unknown : _leases.Load(Now);
    }

    public StoreReply Apply(Node silo, in StoreEffect effect)
    {
        var fails = _isDown || (effect.Verb is StoreVerb.Place or StoreVerb.Replace && Now < _graceUntil);
        var reply = fails ? StoreReply.Failed : _leases.Apply(effect, Now);
        if (reply.Outcome == StoreOutcome.Done && effect is not { Verb: StoreVerb.Extend, Ttl.Ticks: 0 })
        {
            _lastWriter = silo;
            LastUpgradeAt = effect.Verb == StoreVerb.Replace && effect.Lease.IsIn(effect.Old) ? Now : LastUpgradeAt;
        }

        run.Trail?.Add(
            $"    store: {silo} {run.Formatter.Format(effect)} => {reply.Outcome}"
            + $"{(reply.Outcome == StoreOutcome.Refused ? $" {reply.Refusal.Kind}" : "")}; now {Describe()}");
        return reply;
    }

    private string Describe() => Lease is { } lease
        ? $"epoch {lease.TokenBlock} {run.Formatter.Format(lease)}"
        : $"free, fencing counter {_leases.Fence}";
}
