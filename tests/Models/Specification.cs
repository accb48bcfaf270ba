namespace LockActors.Models;

/// <summary>All that can happen to an exclusive lock that two silos serve at once, while two clients ask either of
/// them. A silo or a client that crashed is one that takes no further step.</summary>
/// <param name="faults">How often a change has no answer, or the store forgets.</param>
/// <param name="drift">How many ticks the clocks of clients may lose.</param>
/// <param name="without">A rule that is taken away.</param>
internal sealed class Specification(int faults, int drift, Rule? without = null)
{
    private const int Block = 2;

    private int Ttl => 2 + drift;

    private int Confirm => 1 + drift;

    private int Drift => Has(Rule.Drift) ? drift : 0;

    /// <summary>Promises break when a client enters, so nothing follows when both are past that.</summary>
    public IEnumerable<(string Name, State Next)> Steps(State now) =>
        now.Clients is { First.Is: >= Role.Holds, Second.Is: >= Role.Holds }
            ? []
            : [.. OfWorld(now), .. OfSilo(now, 0), .. OfSilo(now, 1), .. OfClient(now, 0), .. OfClient(now, 1)];

    private bool Has(Rule rule) => rule != without;

    /// <summary>The store's one conditional write; null when it refuses.</summary>
    private Store? Apply(Store store, Change change)
    {
        var isNamed = store.Lease == change.Stale
            || (change.Stale is not null && !Has(change.Next is null ? Rule.RemoveCompares : Rule.ReplaceCompares));
        var mayGo = store.Lease is null
            || (isNamed && (change.IsReleased || !store.WentOn || !Has(Rule.TakeBackComparesEpoch)))
            || (store.Lease == change.Next && (!store.WentOn || !Has(Rule.RetryComparesEpoch)));
        var last = change.Token + (Has(Rule.FenceCoversBlock) ? Block - 1 : 0);
        return !mayGo ? null
            : change.Next is null ? Emptied(store)
            : store.Grace > 0 || (change.Token <= store.Fence && Has(Rule.Fence)) ? null
            : new Store(change.Next, Ttl, change.Token, WentOn: false, last, Grace: 0);
    }

    private IEnumerable<(string, State)> OfWorld(State now)
    {
        var store = now.Store with { Left = now.Store.Left - 1, Grace = Math.Max(0, now.Store.Grace - 1) };
        var later = now with
        {
            Store = store.Left > 0 ? store : Emptied(store),
            Silos = now.Silos.Map(static silo => silo with { Left = Math.Max(0, silo.Left - 1) }),
        };
        yield return ("tick", later with { Clients = now.Clients.Map(Tick) });
        if (now.Late is { } late)
        {
            yield return ("land late", now with { Store = Apply(now.Store, late) ?? now.Store, Late = null });
        }

        if (now.Drifted < drift)
        {
            yield return ("tick but for clients", later with { Drifted = now.Drifted + 1 });
        }

        if (now.Faults < faults)
        {
            // The fence stays. It stands for the wall clock here, from which tokens go on after a loss.
            var empty = Emptied(now.Store) with { Grace = Has(Rule.GracePeriod) ? Ttl : 0 };
            yield return ("forget", now with { Store = empty, Faults = now.Faults + 1 });
        }
    }

    private Client Tick(Client client) => client switch
    {
        { Is: Role.Waits } => client,
        { Is: Role.Told } when !Has(Rule.CountFromCall) => client,
        { Valid: > 1 } => client with { Valid = client.Valid - 1 },
        _ => new Client { Is = Role.Done },
    };

    private IEnumerable<(string, State)> OfSilo(State now, byte s)
    {
        var (silo, store) = (now.Silos[s], now.Store);
        if (silo is { Is: not Phase.Idle, Left: 0 })
        {
            var stale = silo.Is is Phase.Unsure or Phase.Pushed ? silo.Lease : null;
            yield return ("give up", now.With(s, Idle(silo) with { Stale = stale }));
        }

        if (silo.Is == Phase.Idle && store.Lease is { } found && found.Silo != s)
        {
            var loaded = Idle(silo) with { Is = Phase.Found, Lease = found, Token = store.Token };
            yield return ("find", now.With(s, loaded));
        }

        if (silo is { Is: Phase.Idle, Stale: not null })
        {
            var (removal, next) = (new Change(null, 0, silo.Stale, silo.IsReleased), now.With(s, Idle(silo)));
            yield return ("remove", next with { Store = Apply(store, removal) ?? store });
            if (now.Faults < faults)
            {
                yield return ("remove without an answer", next with { Late = removal, Faults = now.Faults + 1 });
            }
        }

        // Silos are alike, and so are clients: the first of each begin.
        var clients = now.Silos[0].Served[0] ? 2 : 1 - s;
        for (byte c = 0; c < clients; c++)
        {
            var isNew = silo.Is == Phase.Idle && !silo.Served[c] && now.Clients[c].Is == Role.Waits;
            var isRetry = silo.Is == Phase.Unsure && silo.Lease?.Client == c;

            // The silo knows the fence, or is behind.
            int[] tokens = isNew || isRetry ? [store.Fence + 1, 1] : [];
            foreach (var step in tokens.SelectMany(token => Place(now, s, c, token)))
            {
                yield return step;
            }
        }
    }

    private IEnumerable<(string, State)> Place(State now, byte s, byte c, int token)
    {
        var silo = now.Silos[s];
        var change = new Change(new Lease(s, c), token, silo.Stale, silo.IsReleased);
        var sent = silo with { Lease = change.Next, Served = silo.Served.With(c, true) };
        var stored = Apply(now.Store, change);
        if (stored is not null || !Has(Rule.StoreFirst))
        {
            var own = Idle(sent) with { Is = Phase.Pushed, Lease = sent.Lease, Token = change.Token, Left = Confirm };
            var next = now.With(s, own) with { Store = stored ?? now.Store };
            yield return ("grant unheard", next);
            if (now.Clients[c].Is == Role.Waits)
            {
                var valid = (Has(Rule.ConfirmWindow) ? Confirm : Ttl) - Drift;
                var told = new Client(Role.Told, change.Next, change.Token, valid);
                yield return (silo.IsReleased ? "hand off" : "grant", next.With(c, told));
            }
        }

        if (now.Faults < faults)
        {
            var unsure = now.With(s, sent with { Is = Phase.Unsure });
            yield return ("place without an answer", unsure with { Late = change, Faults = now.Faults + 1 });
        }
    }

    private IEnumerable<(string, State)> OfClient(State now, int c)
    {
        var client = now.Clients[c];
        if (client.Is == Role.Told)
        {
            // Its own waiters use the rest of the block.
            var next = now.With(c, client with { Is = Role.Holds, Token = 0 });
            yield return ("enter", next with { Used = client.Token + Block - 1, TokenFell = client.Token <= now.Used });
        }

        for (var s = 0; s < 2; s++)
        {
            var silo = now.Silos[s];
            var holds = client.Is == Role.Holds && client.Lease == silo.Lease;
            if (silo.Is == Phase.Unsure || silo.Lease?.Client != c || !(holds || client.Is == Role.Waits))
            {
                continue;
            }

            if (holds)
            {
                var released = Idle(silo) with { Stale = silo.Lease, IsReleased = true };
                yield return ("release", now.With(s, released).With(c, new Client { Is = Role.Done }));
            }

            // It asks again, confirms or renews.
            var isForgotten = holds && now.Store is { Lease: null, Grace: > 0 };
            if (now.Store.Lease == silo.Lease || isForgotten || !Has(Rule.ExtendCompares))
            {
                var told = holds ? client : new Client(Role.Told, silo.Lease, silo.Token, 0);
                var name = isForgotten ? "put back" : silo.Is == Phase.Found ? "go on" : "extend";
                yield return (name, Extend(now, s).With(c, told with { Valid = Ttl - Drift }));
            }
        }
    }

    private State Extend(State now, int s)
    {
        var (silo, store) = (now.Silos[s], now.Store);
        store = store with { Lease = silo.Lease, Left = Ttl, Token = Math.Max(store.Token, silo.Token) };
        if (silo.Lease?.Silo != s && !store.WentOn && Has(Rule.GoingOnAddsToken))
        {
            store = store with { WentOn = true, Fence = store.Fence + 1 };
        }

        return now.With(s, silo with { Is = Phase.Held, Left = 0 }) with { Store = store };
    }

    private static Store Emptied(Store store) => new() { Fence = store.Fence, Grace = store.Grace };

    private static Silo Idle(Silo silo) => new() { Served = silo.Served };
}
