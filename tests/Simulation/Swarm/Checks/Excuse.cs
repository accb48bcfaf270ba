namespace LockActors.Simulation.Swarm;

/// <summary>An exception to a promise that the manual grants. A test finds each sentence on its page.</summary>
/// <param name="Page">The page in docs: SAFETY, or one to which that refers for the details.</param>
internal sealed record Excuse(string Name, string Sentence, string Page = "reference/SAFETY.md")
{
    private const string Failures = "develop/ORLEANS-FAILURES.md";

    public static readonly Excuse Revoke =
        new(nameof(Revoke), "A revoke ends a lease at once, but its holder finds out only at its next renewal.");

    public static readonly Excuse RevokeUndone = new(nameof(RevokeUndone), "**A revoke can be undone**");

    public static readonly Excuse LeaseNotRestored = new(
        nameof(LeaseNotRestored), "**A lock can get a second holder**, with a higher fencing token, if a lost lease");

    public static readonly Excuse LostWithItsSilo = new(
        nameof(LostWithItsSilo), "The holders of a dead silo's leases lose their locks", "stores/REDIS.md");

    public static readonly Excuse ResumeAmongUnknownHolders = new(
        nameof(ResumeAmongUnknownHolders), "A saved lock that had already ended can be resumed");

    public static readonly Excuse UnknownHolders =
        new(nameof(UnknownHolders), "These rules then apply until the stored lease would have expired");

    public static readonly Excuse HotReaders =
        new(nameof(HotReaders), "the readers keep their lock, but a writer waits until the lease would have expired");

    public static readonly Excuse AwaitsRestore =
        new(nameof(AwaitsRestore), "**A held lock can keep further readers, permits and re-entries waiting:**");

    public static readonly Excuse ReturnedLease = new(nameof(ReturnedLease), "**A released lease can come back**");

    public static readonly Excuse Cancellation =
        new(nameof(Cancellation), "A cancelled waiter still counts until its cancellation has arrived.");

    public static readonly Excuse AbandonedRequest =
        new(nameof(AbandonedRequest), "The waiter keeps its position for 6 s (`LivenessWindow`)");

    public static readonly Excuse CancelledUpgrade = new(
        nameof(CancelledUpgrade),
        "If an upgrade is cancelled just as it is written, its caller may keep the write lock");

    public static readonly Excuse CrashedHolder = new(nameof(CrashedHolder), "Its lock is free when the TTL is over.");

    public static readonly Excuse LostGrant =
        new(nameof(LostGrant), "The lock is blocked for its TTL, as for a crashed holder.");

    public static readonly Excuse UnansweredRelease = new(
        nameof(UnansweredRelease), "A lock can stay held after its release if the store or the server does not answer");

    public static readonly Excuse ReleaseOfSavedLock = new(
        nameof(ReleaseOfSavedLock), "The first to be disposed of releases the lock.", "develop/SAVED-LOCKS.md");

    public static readonly Excuse MinHold =
        new(nameof(MinHold), "If you release a lock before its `MinHold` is over, the lease stays in place");

    public static readonly Excuse CachedLease =
        new(nameof(CachedLease), "Other clients wait for up to 5 s if the lease was idle");

    public static readonly Excuse PausedService =
        new(nameof(PausedService), "The granting service may then report it as expired, or show the lock as `paused`");

    public static readonly Excuse StoreUnavailable = new(
        nameof(StoreUnavailable), "Nothing is granted or renewed, so held locks expire", "start/PROMISES.md");

    public static readonly Excuse GracePeriod =
        new(nameof(GracePeriod), "no new lease is granted during a *grace period*", "stores/REDIS.md");

    public static readonly Excuse CallerCutOff =
        new(nameof(CallerCutOff), "A holder is cut off from the silos.", "start/PROMISES.md");

    public static readonly Excuse NoStandby = new(
        nameof(NoStandby), "The silo's keys are then unavailable until Orleans has detected the failure", Failures);

    public static readonly Excuse SlowFailover = new(
        nameof(SlowFailover), "Within [about 2 s](../benchmarks/DETAILS.md#a-silo-that-hangs-or-crashes)", Failures);

    public static readonly Excuse LoadShedding = new(nameof(LoadShedding), "and acquires back off.");

    public static readonly Excuse OrderInFault =
        new(nameof(OrderInFault), "it is passed over while it is disconnected. [Standbys]");

    public static readonly Excuse OrderWithoutServer = new(
        nameof(OrderWithoutServer), "[processes without a server](#order-without-a-server) have further exceptions.");

    public static readonly Excuse Handoff = new(
        nameof(Handoff), "Waiters are served in order of arrival, apart from [local hand-off]", "start/PROMISES.md");

    public static IEnumerable<Excuse> All =>
        typeof(Excuse).GetFields().Select(static each => (Excuse)each.GetValue(null)!);
}
