using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Engine.Tests.Histories;

internal sealed partial class World
{
    private static readonly TimeSpan OnTheWay = TimeSpan.FromSeconds(0.3);

    private bool _hasMovedWhileHeld;

    /// <summary>A machine as a lock actor makes it over a durable store.</summary>
    private LockMachine NewMachine() => new(
        _alphabet.RecordsHolders ? StoreMode.SiloWithJournals : StoreMode.Silo,
        Limits with { LockDelay = _alphabet.LockDelay },
        placesUnseen: _alphabet.PlacesUnseen);

    /// <summary>What a grain does on activation when its store must be read before the first write.</summary>
    private void LoadAtStart()
    {
        Follow(_machine.Inquire(Open(null), new LoadRequest(), Moment));
        while (_machine.AwaitsRestore && _effect.Verb != StoreVerb.None)
        {
            Answer(applies: true, fails: false);
        }
    }

    /// <summary>An actor draws a new id for every call, also for one that repeats a request.</summary>
    private LeaseId NewLease() => Some.Lease(1_000 + ++_leases);

    private StoreReply Apply(in StoreEffect effect)
    {
        switch (effect.Verb)
        {
            case StoreVerb.Load:
                _loaded = _store.Load(_now);
                return StoreReply.Done;
            case StoreVerb.RemoveOverlong:
                return StoreReply.Refused(StoreRefusalKind.Absent);
            default:
                return _store.Apply(effect, _now);
        }
    }

    private Decision Feed(in StoreEffect effect, in StoreReply reply) => reply.Outcome switch
    {
        StoreOutcome.Done when effect.Verb == StoreVerb.Load =>
            _machine.StoreLoaded(_loaded.Lease is { } lease ? [lease] : [], _loaded.Fence, Moment),
        StoreOutcome.Done => _machine.StoreDone(Moment),
        StoreOutcome.Refused => _machine.StoreRefused(reply.Refusal, Moment),
        _ => _machine.StoreFailed(Moment),
    };

    /// <summary>Sends a release or a cancellation, which clients repeat until it is answered.</summary>
    private Decision Repeating(Func<CallId, Decision> send)
    {
        var call = Open(null);
        _repeatable[call] = send;
        return send(call);
    }

    /// <summary>A cancellation may wait for a load. Its client ignores a grant that arrives in the meantime.</summary>
    private Func<CallId, Decision> Cancelling(RequestId request)
    {
        _cancelled.Add(request);
        return call => _machine.Cancel(call, request, Moment);
    }

    private void Migrate()
    {
        if (_machine.AwaitsRestore)
        {
            // A key that migrates twice without a load in between loses as much as in a crash.
            LoadAtStart();
        }

        Follow(_machine.Drain(Moment, movesOn: true));
        while (_effect.Verb != StoreVerb.None)
        {
            Answer(applies: true, fails: false);
        }

        var left = _machine.Leave(_now);
        _hasMovedWhileHeld = left.Lease is not null;
        _now += OnTheWay;
        _machine = NewMachine();
        Follow(_machine.TakeOver(left, Moment));
        foreach (var request in left.Waiting)
        {
            Follow(_machine.Acquire(default, request, NewLease(), Moment));
        }
    }
}
