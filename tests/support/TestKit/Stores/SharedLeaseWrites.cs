using LockActors.Engine;

namespace LockActors.TestKit;

/// <summary>Creates the writes of a shared lease, for tests that call a store directly.</summary>
public static class SharedLeaseWrites
{
    public static StoreEffect Place(bool hasPermits, uint service = 1) => new()
    {
        Verb = StoreVerb.Place,
        Lease = LeaseId.New().NewGroup(service, hasPermits),
        Token = new(1),
        TokenBlock = 1,
        Ttl = TimeSpan.FromMinutes(5),
        Limit = hasPermits ? 2 : 0,
        Permits = 1,
        Request = RequestId.New(),
    };

    /// <summary>The extension that admits a further holder.</summary>
    public static StoreEffect Join(StoreEffect placed, bool atStandby) =>
        placed with { Verb = StoreVerb.Extend, ServesGrant = true, MustExist = atStandby };

    /// <summary>The extension with which another activation takes over a lease that has a journal.</summary>
    public static StoreEffect Claim(StoreEffect placed)
    {
        var claim = placed with
        {
            Verb = StoreVerb.Extend,
            Lease = placed.Lease.Next(),
            Old = placed.Lease,
            OldLeftAtMost = placed.Ttl,
            Fence = new(placed.Fence.Value + Epoch.StepOfSharedClaim),
        };
        return claim.WithJournal(placed.Journal!.Version + 1);
    }

    /// <summary>Adds a journal without holders, which follows the previous version.</summary>
    public static StoreEffect WithJournal(this StoreEffect write, long version)
    {
        var commit = new JournalCommit(At: default, write.Ttl, write.Limit, UnknownFor: default, write.Lease, version);
        var text = JournalFormat.Write([], [], commit);
        return write with { Journal = new(previous: null, text, commit) { FormerVersion = version - 1 } };
    }
}
