using System.Reflection;
using System.Text;
using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Decisions;

/// <summary>Gives a machine random commands, and writes down everything that it decides.</summary>
internal sealed class RandomHistory(int seed)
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
    private readonly Random _random = new(seed);
    private readonly SimLeaseStore _store = new();
    private readonly List<LockRequest> _asked = [];
    private readonly List<(LeaseId Lease, RequestId Request)> _granted = [];
    private readonly object _keeper = new();
    private LockMachine _machine = New(seed, awaitsRestore: false);
    private StoreEffect _effect;
    private TimeSpan _now = TimeSpan.FromSeconds(1000);
    private TimeSpan _deadline = Decision.NoDeadline;
    private long _call;
    private int _request;
    private int _leases;

    private int Theme => seed % Themes;

    private Moment Moment => new(_now, _now.Ticks / TimeSpan.TicksPerMicrosecond);

    private static LockMachine New(int seed, bool awaitsRestore) => new(
        Limits with { LockDelay = TimeSpan.FromSeconds(seed % 7 == 3 ? 1 : 0) },
        linger: TimeSpan.FromSeconds(seed % 5 == 1 ? 1 : 0),
        awaitsRestore: awaitsRestore)
    {
        SharesReaders = seed % 11 < 5,
    };

    public string Run()
    {
        for (var step = 0; step < Steps; step++)
        {
            Step();
        }

        return _log.ToString();
    }

    private void Step()
    {
        switch (_random.Next(Theme == 5 ? 26 : 25))
        {
            case < 7:
                Ask(NewRequest());
                break;
            case 7 when _asked.Count > 0:
                Ask(_asked[^(1 + _random.Next(Math.Min(6, _asked.Count)))]);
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
            case 25 when Pick(out var held):
                Ask(NewRequest() with { Mode = LockMode.Upgradeable, Raises = held.Lease, Limit = 0, Permits = 1 });
                break;
            default:
                Pass(TimeSpan.FromMilliseconds(_random.Next(5) == 0 ? 5000 : _random.Next(900)));
                break;
        }

        var snapshot = _machine.Snapshot(Some.Key, _now, withWaiters: true);
        Say($"  {snapshot.State} {snapshot.HolderCount} {snapshot.WaiterCount} {snapshot.LongestWait} {_machine.Fence} "
            + $"{string.Join(';', snapshot.Holders)} {string.Join(';', snapshot.Waiters)} {_machine.Ages(_now)} "
            + $"{_machine.WaitsForOutside} {_machine.ForgetsAt(TimeSpan.FromSeconds(30))}");
    }

    private LockRequest NewRequest()
    {
        var mode = Theme switch
        {
            0 or 1 => LockMode.Exclusive,
            2 => _random.Next(4) == 0 ? LockMode.Exclusive : LockMode.Shared,
            3 => LockMode.Semaphore,
            4 => _random.Next(5) switch { 0 => LockMode.Exclusive, 1 => LockMode.Semaphore, _ => LockMode.Shared },
            _ => _random.Next(4) switch { 0 => LockMode.Exclusive, 1 => LockMode.Shared, _ => LockMode.Upgradeable },
        };
        var wait = _random.Next(4) == 0 ? 0 : _random.Next(1, 30);
        var keeps = Theme == 0 && _random.Next(3) == 0;
        var request = new LockRequest
        {
            Id = Some.Request(++_request),
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 5 : 0,
            Permits = mode == LockMode.Semaphore ? _random.Next(1, 4) : 1,
            ReentrancyScope = _random.Next(3) == 0 || Theme == 1
                ? Some.Scope(((char)('a' + _random.Next(2))).ToString()) : default,
            Ttl = TimeSpan.FromSeconds(_random.Next(4, 10)),
            Wait = TimeSpan.FromSeconds(wait),
            Hold = TimeSpan.FromSeconds(_random.Next(3) == 0 ? 0 : wait),
            TokenBlock = 1 + _random.Next(2),
            NeedsConfirm = _random.Next(2) == 0,
        };
        Set("Caller", keeps ? _keeper : null);
        Set("MayKeep", keeps);
        return request;

        // Earlier trees do not show their internals to this project.
        void Set(string name, object? value) => typeof(LockRequest)
            .GetProperty(name, BindingFlags.Instance | BindingFlags.NonPublic)!.SetValue(request, value);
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
        var kind = _random.Next(12);
        if (kind == 1 && _random.Next(3) == 0)
        {
            _store.LoseData(withFence: _random.Next(2) == 0);
        }

        if (kind == 3)
        {
            _store.TakeFromOutside(TimeSpan.FromSeconds(_random.Next(20) == 0 ? 10_000 : 1), _now);
        }

        var reply = kind == 0 ? StoreReply.Failed
            : kind == 4 && effect is { Verb: StoreVerb.Place, Limit: > 0 }
                ? StoreReply.Refused(StoreRefusalKind.OtherLimit, fence: new(7))
            : Apply(effect);
        reply = kind == 2 ? StoreReply.Failed : reply;
        Say($"  store {reply.Outcome} {reply.Refusal}");
        Follow(reply.Outcome switch
        {
            StoreOutcome.Done => _machine.StoreDone(Moment, othersWait: kind == 5 && _machine.SharesReaders),
            StoreOutcome.Refused => _machine.StoreRefused(reply.Refusal, Moment),
            _ => _machine.StoreFailed(Moment),
        });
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
        _machine = New(seed, awaitsRestore: true);
        if (_random.Next(4) > 0)
        {
            Follow(_machine.TakeOver(left, Moment));
            foreach (var request in left.Waiting)
            {
                Follow(_machine.Acquire(default, request, Some.Lease(++_leases), Moment));
            }
        }

        var state = _store.Load(_now);
        Follow(_machine.Restore(state.Lease, state.Fence, _now, Moment));
    }

    private bool Pick(out (LeaseId Lease, RequestId Request) held)
    {
        held = _granted.Count == 0 ? default : _granted[^(1 + _random.Next(Math.Min(5, _granted.Count)))];
        return _granted.Count > 0;
    }

    private StoreReply Apply(in StoreEffect effect) => effect.Verb == StoreVerb.RemoveOverlong
        ? StoreReply.Refused(StoreRefusalKind.Absent)
        : _store.Apply(effect, _now);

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
            Say($"  {_effect} {_effect.Lease.ToBits()} {_effect.Old.ToBits()} {_effect.LastEnded.ToBits()}");
            if (_random.Next(3) == 0)
            {
                return;
            }

            var effect = _effect;
            _effect = default;
            var reply = Apply(effect);
            decision = reply.Outcome == StoreOutcome.Done
                ? _machine.StoreDone(Moment)
                : _machine.StoreRefused(reply.Refusal, Moment);
        }
    }
}
