namespace LockActors.Models;

/// <summary>One key at one moment. Times are ticks that are left.</summary>
/// <param name="Late">A change whose sender had no answer. It may land at any time, or never.</param>
/// <param name="Used">The highest token that a holder has used.</param>
/// <param name="Faults">How many there were.</param>
internal readonly record struct State(
    Store Store, Two<Silo> Silos, Two<Client> Clients, Change? Late, int Used, int Faults, int Drifted, bool TokenFell)
    : IState
{
    public string? Broken => Clients[0].Is == Role.Holds && Clients[1].Is == Role.Holds ? "two holders"
        : TokenFell ? "a token did not rise"
        : null;

    public State With(int at, Silo silo) => this with { Silos = Silos.With(at, silo) };

    public State With(int at, Client client) => this with { Clients = Clients.With(at, client) };
}

/// <summary>A lease id: the silo that made it, and for which client.</summary>
internal readonly record struct Lease(byte Silo, byte Client);

/// <param name="WentOn">The epoch: whether the lease has a token more than it was placed with.</param>
internal readonly record struct Store(Lease? Lease, int Left, int Token, bool WentOn, int Fence, int Grace);

/// <summary>Places a lease, takes one back, or both in one step: a hand-off.</summary>
internal readonly record struct Change(Lease? Next, int Token, Lease? Stale, bool IsReleased);

/// <param name="Lease">The lease that it serves.</param>
/// <param name="Token">The token of that lease.</param>
/// <param name="Stale">A lease that is over here, and may still be stored.</param>
/// <param name="Served">The clients that it has made a lease for.</param>
internal readonly record struct Silo(
    Phase Is, Lease? Lease, int Token, int Left, Lease? Stale, bool IsReleased, Two<bool> Served);

internal readonly record struct Client(Role Is, Lease? Lease, int Token, int Valid);

internal enum Phase : byte { Idle, Unsure, Pushed, Found, Held }

/// <summary>A client is told while its grant is on its way.</summary>
internal enum Role : byte { Waits, Told, Holds, Done }
