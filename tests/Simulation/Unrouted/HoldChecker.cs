using LockActors.Client;

namespace LockActors.Simulation.Unrouted;

/// <summary>Checks what callers are told: mutual exclusion, fencing tokens, losses and re-entries.</summary>
internal sealed class HoldChecker(UnroutedSimulation run)
{
    /// <summary>The number of permits of the semaphore.</summary>
    public const int Limit = 2;

    /// <summary>When a caller last gave up an upgrade.</summary>
    public TimeSpan LastAbandonedUpgradeAt { get; set; }

    /// <summary>A loss this close to the end of the validity is an expiry.</summary>
    private static readonly TimeSpan ExpiryMargin = TimeSpan.FromMilliseconds(100);

    private readonly List<Hold> _holds = [];
    private (long Token, Hold? Hold) _lastWriter;

    public int Count => _holds.Count;

    public IEnumerable<Hold> Valid => _holds.Where(static hold => hold.IsValid);

    /// <summary>Whether a caller has received a fencing token.</summary>
    public bool WasReceived(FencingToken token) => _holds.Exists(hold => hold.Handle.Token == token);

    public void OnAcquired(Hold hold)
    {
        _holds.Add(hold);
        OnGranted(hold);
        hold.Handle.LostToken.Register(() => OnLost(hold));
    }

    /// <summary>Checks a grant or an upgrade against the other holders.</summary>
    public void OnGranted(Hold hold)
    {
        OnRenewed(hold);
        if (hold.IsValid && !run.Revokes.MayHaveRevoked(hold))
        {
            CheckExclusion(hold);
            CheckToken(hold);
        }
    }

    public void OnRenewed(Hold hold) => hold.ValidUntil = hold.Caller.Node.EndOf(hold.Handle.ValidFor);

    /// <summary>Checks a release that has answered that the lock was not held. The second copy of a release finds no
    /// lease if the first has run, and only a router knows that. In a long pause, a release times out.</summary>
    public void OnReleaseDenied(Hold hold, TimeSpan releasedAt)
    {
        var hasTimedOut = run.Simulator.Now - releasedAt > new LockClientOptions().CleanupTimeout - ExpiryMargin;
        var isExcused = hasTimedOut || run.Calls.HasRepeatedRelease(hold.Caller.Node, releasedAt);
        if (MustBeHeld(hold) && !isExcused)
        {
            run.Findings.Add(FindingKind.ReleaseDenied, $"{hold} was told at its release that it held no lock");
        }
    }

    public void OnUpgradeRejected(Hold hold)
    {
        if (MustBeHeld(hold))
        {
            run.Findings.Add(FindingKind.UpgradeRejected, $"{hold} was told that it has no upgradeable lease");
        }
    }

    /// <summary>Checks an acquire that has failed.</summary>
    /// <param name="outer">A hold of the same scope that was valid when the acquire began.</param>
    /// <param name="isUnavailable">Whether it threw. A store timeout and the return of the key excuse that.</param>
    public void OnReentryFailed(Hold outer, Caller caller, TimeSpan askedAt, bool isUnavailable)
    {
        var isExcused = isUnavailable && (askedAt <= run.Pauses.LongPauseEndsAt || askedAt <= run.Standby.StoppedUntil);
        if (outer.IsValid && MustBeHeld(outer) && !isExcused)
        {
            var answer = isUnavailable ? "an exception" : "null";
            run.Findings.Add(FindingKind.ReentryRefused, $"{caller} got {answer} while {outer} holds the lock");
        }
    }

    private static bool Conflict(LockMode first, LockMode second) => (first, second) is not (
        (LockMode.Shared, LockMode.Shared or LockMode.Upgradeable)
        or (LockMode.Upgradeable, LockMode.Shared)
        or (LockMode.Semaphore, LockMode.Semaphore));

    private bool MustBeHeld(Hold hold) => run.Settings.IsRouterLike
        && run.Simulator.Now < hold.ValidUntil - ExpiryMargin && !run.Revokes.MayHaveRevoked(hold);

    private void OnLost(Hold hold)
    {
        run.Trail?.Add($"{hold} is told that it has LOST the lock");
        if (!hold.IsReleased && MustBeHeld(hold))
        {
            run.Findings.Add(FindingKind.ValidLockLost, $"{hold} was valid until {hold.ValidUntil.TotalSeconds:0.000}");
        }
    }

    private void CheckExclusion(Hold hold)
    {
        var others = Valid
            .Where(other => other != hold && !other.SharesScopeWith(hold) && !run.Revokes.MayHaveRevoked(other))
            .ToList();
        var exceedsLimit = hold.Handle.Mode == LockMode.Semaphore
            && hold.Permits + others.Sum(static other => other.Permits) > Limit;
        if (others.Find(other => exceedsLimit || Conflict(hold.Handle.Mode, other.Handle.Mode)) is { } first)
        {
            var kind = first.AskedAt < run.Store.LastDataLossAt ? FindingKind.TwoHoldersAfterDataLoss
                : first.Scope.IsNone ? FindingKind.TwoHolders
                : FindingKind.TwoHoldersWithScope;
            run.Findings.Add(kind, $"{hold} was granted the lock beside {string.Join(" and ", others)}");
        }
    }

    private void CheckToken(Hold hold)
    {
        var token = hold.Handle.Token.Value;
        if (_lastWriter.Hold is { } writer
            && (token < _lastWriter.Token || (token == _lastWriter.Token && !hold.SharesScopeWith(writer))))
        {
            run.Findings.Add(FindingKind.TokenOrder, $"{hold} came after {writer}");
        }
        else if (hold.Handle.Mode == LockMode.Exclusive)
        {
            _lastWriter = (token, hold);
        }
    }
}
