using System.Text;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Decisions;

/// <summary>Gives the machines of one key random commands, and writes down everything that they decide. Half of the
/// histories have two machines on one store, like a grain and its standby.</summary>
internal sealed class RandomHistory
{
    private const int Themes = 6;
    private const int Steps = 250;

    private static readonly LockLimits Limits = LockLimits.Default with
    {
        LivenessWindow = TimeSpan.FromSeconds(4),
        MaxHolds = 4,
        MaxWaiters = 6,
    };

    private readonly StringBuilder _log = new();
    private readonly int _seed;
    private readonly Random _random;
    private readonly RandomRequests _requests;
    private readonly RandomStore _store;
    private readonly List<LockRequest> _asked = [];
    private readonly List<(LeaseId Lease, RequestId Request)> _granted = [];
    private LockMachine _machine;
    private StoreEffect _effect;
    private TimeSpan _now = TimeSpan.FromSeconds(1000);
    private TimeSpan _deadline = Decision.NoDeadline;

    /// <summary>The machine that is paused, with its store call in flight and its deadline.</summary>
    private (LockMachine Machine, StoreEffect Effect, TimeSpan Deadline)? _paused;
    private long _call;
    private int _leases;

    public RandomHistory(int seed)
    {
        _seed = seed;
        _random = new(seed);
        _store = new(_random);
        _requests = new(_random, Theme);
        var isDurable = !UsesRestore && seed % 17 > 3;
        _machine = NewMachine(isDurable);
        _paused = isDurable && seed % 29 < 22 ? (NewMachine(isDurable), default, Decision.NoDeadline) : null;
    }

    private int Theme => _seed % Themes;

    /// <summary>Whether the history uses the load protocol of the first release, whose decisions must not change
    /// either.</summary>
    private bool UsesRestore => _seed % 13 < 2;

    private bool IsOfSilo => _seed % 31 < 26;

    private Moment Moment => new(_now, _now.Ticks / TimeSpan.TicksPerMicrosecond);

    public string Run()
    {
        for (var step = 0; step < Steps; step++)
        {
            Step();
        }

        return _log.ToString();
    }

    private LockMachine NewMachine(bool isDurable)
    {
        var limits = Limits with { LockDelay = TimeSpan.FromSeconds(_seed % 7 == 3 ? 1 : 0) };
        var placesUnseen = _seed % 19 < 12;
        var hasJournals = isDurable && !UsesRestore && IsOfSilo && _seed % 37 < 25;
#if MODE_FLAGS
        return new(limits, awaitsRestore: isDurable, placesUnseen: placesUnseen)
        {
            AsksToLoad = !UsesRestore,
            RecordsHolders = hasJournals,
            LeavesRecoveredLeases = !UsesRestore && !IsOfSilo,
#else
        var mode = !isDurable ? StoreMode.InMemory
            : UsesRestore ? StoreMode.LoadedByCaller
            : hasJournals ? StoreMode.SiloWithJournals
            : IsOfSilo ? StoreMode.Silo
            : StoreMode.LocalService;
        return new(mode, limits, placesUnseen: placesUnseen)
        {
#endif
            SharesReaders = _seed % 11 < 5,
            Address = _seed % 23 < 12 ? 1 : null,
        };
    }

    private void Step()
    {
        switch (_random.Next(_paused is null ? 0 : -6, Theme == 5 ? 26 : 25))
        {
            case < -3:
                SwitchMachines();
                break;
            case < 0:
                StepOfStandby();
                break;
            case < 7:
                Ask(_requests.Next());
                break;
            case 7 when _asked.Count > 0:
                var repeated = _asked[^(1 + _random.Next(Math.Min(6, _asked.Count)))];
                Ask(repeated with { IsOverdue = repeated.AlwaysConfirms && _random.Next(2) == 0 });
                break;
            case < 10 when Pick(out var held):
                Say($"confirm {Number(held.Lease)}");
                Follow(_machine.Confirm(Call(), held.Lease, Moment));
                break;
            case < 13 when Pick(out var held):
                var ttl = TimeSpan.FromSeconds(_random.Next(3, 12));
                Say($"renew {Number(held.Lease)} {ttl}");
                Follow(_machine.Renew(Call(), held.Lease, ttl, Moment));
                break;
            case < 17 when Pick(out var held):
                RequestId? hold = _random.Next(4) == 0 ? null : held.Request;
                Say($"release {Number(held.Lease)} {hold}");
                Follow(_machine.Release(Call(), held.Lease, hold, Moment));
                break;
            case 17 when _asked.Count > 0:
                var undone = _asked[^(1 + _random.Next(Math.Min(6, _asked.Count)))].Id;
                Say($"cancel {undone}");
                Follow(_machine.Cancel(Call(), undone, Moment));
                break;
            case 18 when _asked.Count > 0:
                var gone = _asked[^(1 + _random.Next(Math.Min(4, _asked.Count)))].Id;
                var call = new CallId(_random.Next(3) == 0 ? 0 : Math.Max(0, _call - _random.Next(3)));
                Say($"detach {call} {gone}");
                Follow(_machine.Detach(call, gone, Moment));
                break;
            case 19 when _random.Next(4) == 0:
                Say("revoke");
                Follow(_machine.Revoke(Call(), null, Moment));
                break;
            case 20 when _random.Next(3) == 0:
                Move();
                break;
            case 21 when _random.Next(4) == 0:
                Say("reclaim");
                Follow(_machine.Reclaim(Moment));
                break;
            case 22 when !UsesRestore && _random.Next(2) == 0:
                StepOfAnotherInstance();
                break;
            case 25 when Pick(out var held):
                Ask(_requests.Next() with { Mode = LockMode.Upgradeable, Raises = held.Lease, Limit = 0, Permits = 1 });
                break;
            default:
                Pass(TimeSpan.FromMilliseconds(_random.Next(5) == 0 ? 5000 : _random.Next(900)));
                break;
        }

        var snapshot = _machine.Snapshot(Some.Key, _now, withWaiters: true);
        Say($"  {snapshot.State} {snapshot.HolderCount} {snapshot.WaiterCount} {snapshot.LongestWait} {_machine.Fence} "
            + $"{string.Join(';', snapshot.Holders)} {string.Join(';', snapshot.Waiters)} {_machine.Ages(_now)} "
            + $"{_machine.WaitsForOutside} {_machine.ForgetsAt(TimeSpan.FromSeconds(30))} {snapshot.IsHeldElsewhere} "
            + $"{_machine.OwesStore} {_machine.HasPendingGrant} {_machine.IsGranting} {_machine.ExtensionInFlight} "
            + $"{_machine.MayHaveLostLease} {_machine.Restores(default, _now)} {_machine.IsWorthAsking}");
    }

    private void SwitchMachines()
    {
        Say("switch");
        var running = (_machine, _effect, _deadline);
        (_machine, _effect, _deadline) = _paused!.Value;
        _paused = running;
    }

    /// <summary>The calls and faults that matter only where two activations serve a key.</summary>
    private void StepOfStandby()
    {
        if (!Pick(out var held))
        {
            return;
        }

        var step = _random.Next(8);
        Say($"standby step {step} {Number(held.Lease)}");
        switch (step)
        {
            case < 3:
                Follow(_machine.Confirm(Call(), held.Lease, new(step == 0 ? default : held.Request), Moment));
                break;
            case 3:
                Follow(_machine.LetExpire(Call(), held.Lease, held.Request, Moment));
                break;
            case 4:
                Follow(_machine.Resume(Call(), held.Lease, TimeSpan.FromSeconds(8), default, Moment));
                break;
            case 5:
                _store.KeepReplica();
                break;
            case 6:
                _store.FailOver();
                Follow(_machine.Reclaim(Moment));
                break;
            default:
                Follow(_machine.Revoke(Call(), _random.Next(3) == 0 ? _machine.Fence : new(1), Moment));
                break;
        }
    }

    /// <summary>Another instance on the same store releases the lease or wants it, or an operator reads the key.
    /// </summary>
    private void StepOfAnotherInstance()
    {
        switch (_random.Next(3))
        {
            case 0:
                Say("release elsewhere");
                _store.ReleaseElsewhere(_now);
                break;
            case 1:
                Say("wanted elsewhere");
                Follow(_machine.WantedElsewhere(Moment));
                break;
            case 2 when _machine.IsWorthAsking:
                Say("inquire");
                Follow(_machine.Inquire(Call(), new LoadRequest(), Moment));
                break;
        }
    }

    private void Ask(LockRequest request)
    {
        _asked.Add(request);
        var number = BitConverter.ToInt32(request.Id.Value.ToByteArray());
        Say($"ask {number} {request.Mode} {request.Permits} {request.ReentrancyScope.ToBits()} {request.Ttl} "
            + $"{request.Wait} {request.Hold}");
        Follow(_machine.Acquire(Call(), request, Some.Lease(++_leases), Moment));
    }

    private void Pass(TimeSpan time)
    {
        Say($"pass {time}");
        var target = _now + time;
        if (_effect.Verb != StoreVerb.None)
        {
            _now += TimeSpan.FromMilliseconds(20);
            Answer();
        }

        for (var turns = 0; _deadline <= target && turns < 1000; turns++)
        {
            _now = _deadline > _now ? _deadline : _now;
            Follow(_machine.Expire(Moment));
        }

        _now = target > _now ? target : _now;
    }

    private void Answer()
    {
        var effect = _effect;
        _effect = default;
        var reply = _store.ApplyWithFaults(effect, _now);
        Say($"  store {reply.Outcome} {reply.Refusal.Kind} {reply.Refusal.HeldFor} {reply.Refusal.Fence}");
        Follow(_store.Feed(_machine, effect, reply, Moment));
    }

    private void Move()
    {
        Say("move");
        Follow(_machine.Drain(Moment, movesOn: true));
        for (var tries = 0; _effect.Verb != StoreVerb.None && tries < 5; tries++)
        {
            Answer();
        }

        _effect = default;
        var left = _machine.Leave(_now);
        Say($"left {left.Lease} [{string.Join(",", left.Holds)}] [{string.Join(",", left.Readers)}] "
            + $"{left.OtherReadersFor} {left.HeldFor} {left.ConfirmWithin} {left.NoGrantFor} "
            + $"[{string.Join(",", left.Ended)}] {left.LastEnded.ToBits()} {left.Waiting.Count}");
        _now += TimeSpan.FromSeconds(0.3);
        _machine = NewMachine(isDurable: true);
        _deadline = Decision.NoDeadline;
        if (_random.Next(4) > 0)
        {
            Follow(_machine.TakeOver(left, Moment));
            foreach (var request in left.Waiting)
            {
                Follow(_machine.Acquire(default, request, Some.Lease(++_leases), Moment));
            }
        }

        if (UsesRestore)
        {
            var state = _store.Load(_now);
            Follow(_machine.Restore(state.Lease, state.Fence, _now, Moment));
        }
    }

    private bool Pick(out (LeaseId Lease, RequestId Request) held)
    {
        held = _granted.Count == 0 ? default : _granted[^(1 + _random.Next(Math.Min(5, _granted.Count)))];
        return _granted.Count > 0;
    }

    private CallId Call() => new(++_call);

    private static string Number(LeaseId lease) => lease.ToBits().ToString();

    private void Say(string line) => _log.Append(line).Append('\n');

    private void Follow(Decision decision)
    {
        while (true)
        {
            foreach (var answer in decision.Answers)
            {
                if (answer.Kind == AnswerKind.Granted)
                {
                    _granted.Add((answer.Lease, answer.Request));
                }

                Say($"  {answer} {answer.Lease.ToBits()}");
            }

            foreach (var fact in decision.Facts)
            {
                Say($"  {fact}");
            }

            _deadline = decision.Deadline;
            Say($"  due {_deadline}");
            if (decision.Effect.Verb == StoreVerb.None)
            {
                return;
            }

            _effect = decision.Effect;
            Say($"  {_effect} {_effect.Lease.ToBits()} {_effect.Old.ToBits()} {_effect.LastEnded.ToBits()} "
                + $"{_effect.UnsharedEpoch} {_effect.Shortens} {_effect.Journal?.ToText()} "
                + $"{string.Join(',', _effect.KnownHolds ?? [])}");
            if (_random.Next(3) == 0)
            {
                return;
            }

            var effect = _effect;
            _effect = default;
            decision = _store.Feed(_machine, effect, _store.Apply(effect, _now), Moment);
        }
    }
}
