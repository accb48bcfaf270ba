using LockActors.Actors;
using LockActors.Actors.Monitoring;

namespace LockActors.Grains;

/// <summary>Options for the lock grains of a silo. All silos of a cluster must use the same values.</summary>
public sealed class LockGrainOptions
{
    /// <summary>The limits of the service. Default: <see cref="LockLimits.Default"/>.</summary>
    public LockLimits Limits { get; set => field = LockLimits.Unshared(value); } = new();

    /// <summary>How long a free lock remembers the outcomes of its last requests, so that late or repeated calls get
    /// the same answer. If more than 500 locks of a silo become free within this time, the oldest grains deactivate
    /// early (but see <see cref="MaxRecurringKeys"/>), and their silo remembers the outcomes of up to 100,000 locks.
    /// Default: 30 s; range: 1 s to 1 hour.</summary>
    public TimeSpan IdleAfter { get; set; } = LockActor.Memory;

    /// <summary>How many recurring keys keep their grains on this silo while their locks are free, which saves an
    /// activation for each acquire. Each grain takes 5 to 9 kB. Default: 10,000; range: 0 to 1,000,000.</summary>
    /// <remarks>A silo always keeps the grains of its last 500 free locks. A key becomes recurring when it has dropped
    /// out of those, and returns within <see cref="IdleAfter"/>. Raise that time for keys that return less often. Silos
    /// may use different limits.</remarks>
    public int MaxRecurringKeys { get; set; } = 10_000;

    /// <summary>The key prefixes of locks that are meant to be held for a long time, such as <c>leader/</c>. The
    /// metrics <c>lockactors.wait.longest</c> and <c>lockactors.hold.longest</c> ignore these locks, and the contention
    /// history ignores their waits. Default: none.</summary>
    public IReadOnlyList<string> LongHeld { get; set; } = [];

    /// <summary>A wait of this length is logged with its blocker, at the level Information and at most ten times a
    /// minute. Default: 5 s; range: 1 ms to 1 day.</summary>
    public TimeSpan LongWaitThreshold { get; set; } = LongWaitLog.DefaultThreshold;

    /// <summary>Whether the metrics of grants, waits, holds and failed requests have the tag <c>lock.family</c>, with
    /// up to 150 values such as <c>orders/*</c>. Default: false.</summary>
    public bool TagMetricsWithKeyFamily { get; set; }

    /// <summary>The patterns of your keys, such as <c>shop7/*</c>, in which <c>*</c> matches any text. The first one
    /// that matches a key is its family, both in the contention history and as the metric tag <c>lock.family</c>.
    /// Default: none; at most 200, of up to 100 characters.</summary>
    public IReadOnlyList<string> KeyFamilies { get; set; } = [];

    /// <summary>The store for leases. Default: the registered <see cref="ILeaseStore"/> (see <c>StoreIn</c> and
    /// <c>AddRedisLeaseStore</c>), or memory if there is none. Memory supports only one silo: a silo without a store
    /// refuses to join a cluster that has another.</summary>
    public ILeaseStore Store { get; set; } = NoLeaseStore.Instance;

    /// <summary>Whether <c>LockActors.TestingHost</c> has set up this silo.</summary>
    internal bool IsInTestCluster { get; set; }
}
