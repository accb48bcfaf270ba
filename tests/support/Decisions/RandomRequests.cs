using LockActors.TestKit;

namespace LockActors.Decisions;

/// <summary>Draws the requests of a history. The theme selects their modes and scopes.</summary>
internal sealed class RandomRequests(Random random, int theme)
{
    private readonly object _keeper = new();
    private int _request;

    public LockRequest Next()
    {
        var mode = theme switch
        {
            0 or 1 => LockMode.Exclusive,
            2 => random.Next(4) == 0 ? LockMode.Exclusive : LockMode.Shared,
            3 => LockMode.Semaphore,
            4 => random.Next(5) switch { 0 => LockMode.Exclusive, 1 => LockMode.Semaphore, _ => LockMode.Shared },
            _ => random.Next(4) switch { 0 => LockMode.Exclusive, 1 => LockMode.Shared, _ => LockMode.Upgradeable },
        };
        var wait = random.Next(4) == 0 ? 0 : random.Next(1, 30);
        var keeps = theme == 0 && random.Next(3) == 0;
        var confirms = random.Next(2) == 0;
        return new()
        {
            Id = Some.Request(++_request),
            Mode = mode,
            Limit = mode == LockMode.Semaphore ? 5 : 0,
            Permits = mode == LockMode.Semaphore ? random.Next(1, 4) : 1,
            ReentrancyScope = random.Next(3) == 0 || theme == 1
                ? Some.Scope(((char)('a' + random.Next(2))).ToString()) : default,
            Ttl = TimeSpan.FromSeconds(random.Next(4, 10)),
            Wait = TimeSpan.FromSeconds(wait),
            Hold = TimeSpan.FromSeconds(random.Next(3) == 0 ? 0 : wait),
            TokenBlock = 1 + random.Next(2),
            NeedsConfirm = random.Next(2) == 0,
            Caller = keeps ? _keeper : null,
            MayKeep = keeps,
            IsInProcess = random.Next(4) == 0,
            AlwaysConfirms = confirms,
            IsOverdue = confirms && random.Next(4) == 0,
            IsProxied = confirms && random.Next(4) == 0,
            RoundTrip = TimeSpan.FromSeconds(confirms && random.Next(5) == 0 ? 1 : 0),
            Standby = random.Next(4) == 0 ? StandbyKind.Plain : StandbyKind.None,
        };
    }
}
