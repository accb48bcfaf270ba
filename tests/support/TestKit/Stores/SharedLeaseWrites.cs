using LockActors.Engine;

namespace LockActors.TestKit;

/// <summary>Creates the writes of a shared lease, for tests that call a store directly.</summary>
public static class SharedLeaseWrites
{
    public static StoreEffect Place(bool hasPermits) => new()
    {
        Verb = StoreVerb.Place,
        Lease = LeaseId.New().NewGroup(service: 1, hasPermits),
        Token = new(1),
        TokenBlock = 1,
        Ttl = TimeSpan.FromMinutes(5),
        Limit = hasPermits ? 2 : 0,
        Permits = 1,
    };

    /// <summary>The extension that admits a further holder.</summary>
    public static StoreEffect Join(StoreEffect placed, bool atStandby) =>
        placed with { Verb = StoreVerb.Extend, ServesGrant = true, MustExist = atStandby };
}
