using System.Collections.Immutable;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.Simulation.Standby;

namespace LockActors.Simulation;

/// <summary>The silos, and which of them has the lock's grain. For a while two may have it: the old one is cut off
/// from the cluster, and some clients still reach it.</summary>
internal sealed class Cluster : IClusterMembershipService
{
    private const int Silos = 3;

    private readonly SimulationRun _run;
    private readonly Silo[] _silos;
    private int _lastNumber;
    private Silo? _cutOff;
    private Silence? _silence;
    private TimeSpan _shedsUntil;

    /// <summary>The silo that last shut down as if it were the only one.</summary>
    private Silo? _alone;

    public Cluster(SimulationRun run)
    {
        _run = run;
        Calls = new GrainCalls(run.Simulator);
        _silos = [.. Enumerable.Range(0, Silos).Select(_ => NewSilo())];
        Home = _silos[0];
    }

    public IEnumerable<Silo> All => _silos;

    public GrainCalls Calls { get; }

    /// <summary>Whether the migration state of a stopping silo is never late or lost.</summary>
    public bool MigratesAtOnce { get; set; }

    /// <summary>The silo that the directory names.</summary>
    public Silo Home { get; private set; }

    public ClusterMembershipSnapshot CurrentSnapshot => new(
        _silos.Where(silo => Home != _alone || silo == Home).ToImmutableDictionary(
            static silo => silo.SiloAddress,
            static silo => new ClusterMember(silo.SiloAddress, SiloStatus.Active, silo.Name)),
        new MembershipVersion(_lastNumber));

    public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => throw new NotSupportedException();

    public ValueTask Refresh(MembershipVersion minimumVersion, CancellationToken cancellationToken) => default;

    public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();

    /// <summary>The lock service of a client process.</summary>
    public OrleansLockService NewService(Node client)
    {
        var mayBeCutOff = _run.Simulator.Chance(0.5);
        var renewsAmongMany = _run.Simulator.Chance(0.5);
        var grain = Refer(
            client, () => mayBeCutOff && _cutOff is not null ? _cutOff : Home, renewsAmongMany, hasRouter: true);
        return new OrleansLockService(GrainFactory.For(grain, observer => ReferenceTo(observer, client)), null, client);
    }

    /// <summary>What a silo makes references with.</summary>
    public IGrainFactory NewFactory(Node silo) => GrainFactory.For(
        Refer(silo, () => Home, renewsAmongMany: false, hasRouter: false), static observer => observer);

    /// <summary>The runtime ends the grain's activation; a key in use moves.</summary>
    public void Deactivate() => Home.Deactivate(DeactivationReasonCode.ActivationIdle);

    public void Pause(TimeSpan span)
    {
        Calls.NotePause(span);
        Home.Node.Freeze(span);
    }

    /// <summary>Starts a <see cref="Silence"/> of the lock's silo, unless one is under way.</summary>
    public void FallSilent(TimeSpan span)
    {
        if (_silence is not { IsOver: false })
        {
            _silence = new(_run, this, Another(), _run.Log.NoteFault(span));
        }
    }

    /// <summary>The gateway rejects every call for a while.</summary>
    public void ShedLoad(TimeSpan span) => _shedsUntil = _run.Simulator.Now + span;

    public void Kill()
    {
        var place = Array.IndexOf(_silos, Home);
        Home.Node.Kill();
        _silos[place] = NewSilo();
        Home = Another();
    }

    /// <summary>Shuts the lock's silo down gracefully.</summary>
    /// <param name="isAlone">Whether it sees no other silo to which the grain could migrate.</param>
    public void Stop(bool isAlone)
    {
        _alone = isAlone ? Home : null;
        Home.Stop();
    }

    /// <summary>Starts a silo in place of one that has shut down.</summary>
    public void Replace(Silo stopped)
    {
        if (Array.IndexOf(_silos, stopped) is >= 0 and var place)
        {
            _silos[place] = NewSilo();
            Home = Home == stopped ? Another() : Home;
        }
    }

    /// <summary>The other silos declare the lock's silo dead, which still serves clients; it learns of that
    /// later.</summary>
    public void CutOff(TimeSpan span)
    {
        if (_cutOff is null)
        {
            _cutOff = Home;
            Home = Another();
            _run.Trail?.Add($"{_cutOff.Node} is cut off from {Home.Node}");
            _run.Simulator.After(span, Unite);
        }
    }

    /// <summary>An activation takes its state to another silo, unless the directory knows another one by now.</summary>
    public void Move(Silo from, SiloAddress target, Luggage luggage)
    {
        if (Array.Find(_silos, silo => silo.SiloAddress.Equals(target)) is { } silo
            && (Home == from || (Home == silo && !silo.HasActivation)))
        {
            Home = silo;
            Deliver(luggage, silo, mayFail: from.IsStopping && !MigratesAtOnce);
        }
    }

    /// <summary>Migration state that is late is dropped if a call has activated the grain meanwhile.</summary>
    private void Deliver(Luggage luggage, Silo target, bool mayFail)
    {
        if (!mayFail || _run.Simulator.Chance(0.3))
        {
            target.Take(luggage);
            return;
        }

        var isLost = _run.Simulator.Chance(0.3);
        _run.Trail?.Add($"the migration state for {target.Node} is {(isLost ? "lost" : "late")}");
        _run.Simulator.After(_run.Simulator.Between(0, 1), () =>
        {
            if (!isLost && Home == target)
            {
                target.Take(luggage);
            }
        });
    }

    private void Unite()
    {
        _cutOff!.Deactivate(DeactivationReasonCode.DuplicateActivation);
        _cutOff = null;
    }

    private Silo NewSilo() => new(this, _run, ++_lastNumber);

    private Silo Another()
    {
        var others = _silos.Where(silo => silo != Home && silo != _cutOff).ToArray();
        return others[_run.Simulator.Random.Next(others.Length)];
    }

    private ILockGrain Refer(Node from, Func<Silo> find, bool renewsAmongMany, bool hasRouter) =>
        Reference.To<ILockGrain>(call =>
        {
            var answer = hasRouter && _silence is not null
                ? _silence.CallAsync(from, call, CallGrainAsync, CallStandbyAsync)
                : CallGrainAsync();
            return call.IsOneWay ? Task.FromResult<object?>(null) : answer;

            Task<object?> CallGrainAsync() => SendAsync(from, find(), call, silo =>
                renewsAmongMany && call.Method.Name == nameof(ILockGrain.RenewAsync)
                    ? silo.RenewAmongManyAsync((Guid)call.Arguments[0]!, (TimeSpan)call.Arguments[1]!)
                    : silo.CallAsync(call));

            Task<object?> CallStandbyAsync(Silo standby) =>
                SendAsync(from, standby, call, silo => call.OnAsync(new StandbyGrain(silo)));
        });

    private Task<object?> SendAsync(Node from, Silo silo, Reference.Call call, Func<Silo, Task<object?>> serve) =>
        _run.Network.CallAsync(from, silo.Node, async () =>
        {
            if (_run.Simulator.Now < _shedsUntil)
            {
                throw new GatewayTooBusyException();
            }

            _run.Trail?.Add($"{from} asks {silo.Node} {call}");
            Calls.NoteCall(from, call);
            var result = await serve(silo);
            Calls.NoteAnswer(call, result);
            return result;
        });

    private ILockObserver ReferenceTo(ILockObserver observer, Node client) => Reference.To<ILockObserver>(call =>
    {
        _run.Trail?.Add($"{client} is pushed {call}");
        if (call.Arguments is [GrantNotice grant])
        {
            Calls.NoteGrant(grant);
        }

        _run.Network.Send(Home.Node, client, () => _run.Watch(call.OnAsync(observer)));
        return Task.FromResult<object?>(null);
    });
}
