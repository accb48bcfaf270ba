using LockActors.Contracts;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Simulation.SlowCalls;

/// <summary>The silos of a grain and its standby, and a model of the router. Each serves the calls of a client after
/// the same delay.</summary>
internal sealed class SlowCluster
{
    /// <summary>How long the router needs to notice a silence.</summary>
    public static readonly TimeSpan Survey = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Network = TimeSpan.FromMilliseconds(1);

    private readonly Simulator _simulator;
    private readonly SlowSilo _home;
    private readonly SlowSilo _standby;
    private readonly HashSet<Guid> _standbyGrants = [];
    private TimeSpan _switchedAt;

    public SlowCluster(Simulator simulator, SlowCallRoute route)
    {
        _simulator = simulator;
        Node = new(simulator, simulator.NewClock(0, TimeSpan.Zero), "store");
        var store = new SharedLeaseStore(Node);
        var placesUnseen = simulator.Chance(0.5);
        _home = new(simulator, store, placesUnseen, isStandby: false);
        _standby = new(simulator, store, placesUnseen, isStandby: true);
        _switchedAt = route == SlowCallRoute.Standby ? simulator.Now : TimeMath.Never;
        if (route == SlowCallRoute.Failover)
        {
            FailOverAfter(simulator.Between(0, simulator.Chance(0.5) ? 8 : 24));
        }
    }

    /// <summary>A process that never fails.</summary>
    public Node Node { get; }

    /// <summary>When a silo got the latest call of each client.</summary>
    public Dictionary<Node, TimeSpan> LastServedAt { get; } = [];

    /// <summary>Whether the standby has answered a call with a grant, and has then refused to confirm that.</summary>
    public bool HasWithdrawnGrant { get; private set; }

    /// <summary>The failures of the runtime's work.</summary>
    public IEnumerable<Exception> Errors => _home.Errors.Concat(_standby.Errors);

    /// <summary>Makes the grain's silo fall silent for good. Call it while no call is under way.</summary>
    public void FailOverAfter(TimeSpan delay)
    {
        _switchedAt = _simulator.Now + delay + Survey;
        _simulator.After(delay, _home.Node.Kill);
    }

    /// <summary>Connects a client whose calls take one time to arrive, and another to be answered.</summary>
    public IGrainFactory Connect(Node client, TimeSpan callDelay, TimeSpan answerDelay)
    {
        var grain = Reference.To<ILockGrain>(call =>
        {
            var sent = new SentCall(0, client, call, _simulator.Now);
            var answer = new TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously);
            var isSwitched = _simulator.Now >= _switchedAt;
            SendTo(isSwitched ? _standby : _home);
            if (!isSwitched && !call.IsOneWay && _switchedAt != TimeMath.Never)
            {
                _simulator.After(_switchedAt - _simulator.Now, () => client.Run(() => SendTo(_standby)));
            }

            return call.IsOneWay ? Task.FromResult<object?>(null) : answer.Task;

            void SendTo(SlowSilo silo)
            {
                if (!answer.Task.IsCompleted)
                {
                    var copy = call.Arguments is [AcquireCall acquire]
                        ? call with { Arguments = [acquire with { ResentAfter = _simulator.Now - sent.SentAt }] }
                        : call;
                    silo.Node.After(Network + callDelay, () => silo.Watch(ServeAsync(silo, copy)));
                }
            }

            async Task ServeAsync(SlowSilo silo, Reference.Call copy)
            {
                sent.RestoreContext();
                LastServedAt[client] = _simulator.Now;
                var result = await silo.CallAsync(copy);
                NoteResult(silo, copy, result);
                silo.Node.After(Network + answerDelay, () => client.Run(() => answer.TrySetResult(result)));
            }
        });
        return GrainFactory.For(grain, observer => Reference.To<ILockObserver>(call =>
        {
            _simulator.After(Network, () => client.Run(() => _home.Watch(call.OnAsync(observer))));
            return Task.FromResult<object?>(null);
        }));
    }

    private void NoteResult(SlowSilo silo, Reference.Call call, object? result)
    {
        if (silo == _standby && result is AcquireResult { Grant: { } grant })
        {
            _standbyGrants.Add(grant.LeaseId);
        }

        HasWithdrawnGrant |= result is RenewResult { Outcome: RenewOutcome.Lost }
            && call is { Method.Name: nameof(ILockGrain.ConfirmAsync), Arguments: [Guid lease] }
            && _standbyGrants.Contains(lease);
    }
}
