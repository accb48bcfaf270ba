using LockActors.Engine;
using LockActors.Redis.Scripts;
using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>An encoded operation on one lock, which can be sent to any number of masters.</summary>
/// <param name="Keys">The lock's keys in Redis.</param>
internal sealed record LeaseCommand(LeaseVerb Verb, LockKey Key, RedisKey[] Keys, RedisValue[] Values)
{
    /// <summary>The letter and the number of added arguments of <see cref="OnYoungMaster"/>.</summary>
    public const char YoungMasterLetter = 'Y';
    public const int YoungMasterArguments = 3;

    /// <summary>The lease that the command may write or remove; none if it does neither.</summary>
    public LeaseId Lease { get; init; }

    /// <summary>The lease id that this command removes or replaces; none if it does neither.</summary>
    public LeaseId Superseded { get; init; }

    /// <summary>The highest token of the lease to write; none if no lease is written.</summary>
    public FencingToken Token { get; init; }

    /// <summary>The holders that are written with the lease, or null. See <see cref="JournalArguments"/>.</summary>
    public HolderJournal? Journal { get; init; }

    /// <summary>The arguments of <see cref="Journal"/>, which follow those of the verb.</summary>
    public RedisValue[] JournalValues { get; init; } = [];

    /// <summary>The original, unwrapped command; null unless this one was adapted for a restarted master.</summary>
    public LeaseCommand? Original { get; private init; }

    /// <summary>The letter that selects the verb in the script, in lower case if a journal follows.</summary>
    public char Letter => Original is not null ? YoungMasterLetter
        : Journal is null ? Verb.Letter
        : char.ToLowerInvariant(Verb.Letter);

    /// <summary>Whether the command may grant the lock to a new holder.</summary>
    public bool Places => Verb.Places;

    /// <summary>Whether the command removes a lease, and must not do so before its lost holders are restored.</summary>
    public bool NeedsAllHolders { get; init; }

    /// <summary>Whether the command extends a lease for a further holder. It runs in a grace period too, but its
    /// caller must learn of that period.</summary>
    public bool AdmitsHolder { get; init; }

    /// <summary>Whether the command must not run on a server that has lost data unnoticed.</summary>
    public bool NeedsKnownServer => Places || NeedsAllHolders || AdmitsHolder;

    /// <summary>Whether a holder or an operator relies on the change surviving a failover. A release need not, because
    /// a released lease that reappears has no holder.</summary>
    public bool MustOutlastFailover => (Places || Extends || Verb == LeaseVerbs.Revoke) && !IsReclaim;

    /// <summary>Whether the command restores a lease during a grace period, which is too short to wait for
    /// replicas.</summary>
    public bool IsReclaim { get; init; }

    /// <summary>Whether the command extends a lease, or checks that it exists.</summary>
    public bool Extends => Verb.Extends;

    /// <summary>The most time that a lease can have left, or zero if the command does not check that.</summary>
    public TimeSpan Longest { get; init; }

    /// <summary>The variant of an extension that has another policy for a missing lease.</summary>
    public LeaseCommand With(MissingLeasePolicy ifMissing)
    {
        Invariant.Require(Extends);
        RedisValue[] values = [.. Values];
        values[Verb.PositionOf(VerbArgument.IfMissing)] = (int)ifMissing;
        return this with { Values = values };
    }

    /// <summary>Adapts this command for a restarted master, by wrapping a variant in <c>on_young_master</c>.</summary>
    public LeaseCommand OnYoungMaster(LeaseCommand variant, string role, TimeSpan marksTtl) => variant with
    {
        Original = this,
        Values = [$"{variant.Letter}", role, (long)marksTtl.TotalMilliseconds, .. variant.Values],
    };
}
