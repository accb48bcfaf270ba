namespace LockActors.Client;

/// <summary>Upgrading a read lock to a write lock.</summary>
internal sealed partial class HeldLease
{
    private TimeSpan _upgradedAt = TimeSpan.MinValue;

    public async ValueTask<bool> TryUpgradeAsync(
        int tenure, TimeSpan? wait, AmbientLocks flow, CancellationToken cancellationToken)
    {
        ThrowIfOver(tenure);
        if (Mode != LockMode.Upgradeable)
        {
            throw new InvalidOperationException(
                $"'{Key}' is held in mode {Mode}; only a lock acquired with {nameof(LockMode)}."
                + $"{nameof(LockMode.Upgradeable)} can be upgraded.");
        }

        var how = _options with { Wait = wait ?? _options.Wait };
        if (how.FindViolation() is { } violation)
        {
            throw new LockRejectedException(Key, violation);
        }

        var until = Now().After(how.WaitOrMaxValue);
        var context = Context.UnlessCallerHasOne();
        var isSure = false;
        var hasRepeatedTry = false;
        while (true)
        {
            var isTry = until <= Now();
            var reply = await context.Call(left => AskUpgradeAsync(left, how, flow, cancellationToken), until - Now())
                .ConfigureAwait(false);
            switch (reply.Outcome)
            {
                case LockOutcome.Granted:
                    Raise(reply.Grant!);
                    ThrowIfOver(tenure);
                    return true;
                case LockOutcome.Unavailable:
                    throw new LockUnavailableException(Key, reply.Cause?.TrimEnd('.'));
                case LockOutcome.Rejected when isSure || reply.Violation!.Field != "raises":
                    ThrowIfOver(tenure);
                    throw new LockRejectedException(Key, reply.Violation!);
                case LockOutcome.Rejected:
                case LockOutcome.Ended when !hasRepeatedTry:
                    // Either the lease has ended, or a new service instance does not know it yet. A renewal shows
                    // which.
                    await RenewAsync(tenure, cancellationToken).ConfigureAwait(false);
                    isSure = true;
                    hasRepeatedTry = reply.Outcome == LockOutcome.Ended && isTry;
                    break;
                case LockOutcome.Ended:
                    ThrowIfOver(tenure);
                    throw new LockUnavailableException(Key, "its upgrade ended twice before it was confirmed");
                case LockOutcome.TimedOut when how.EndsWithATry && until > TimeSpan.Zero:
                    until = TimeSpan.Zero;
                    isSure = false;
                    break;
                default:
                    ThrowIfOver(tenure);
                    return false;
            }
        }
    }

    /// <summary>Sends the upgrade request, with deadlock detection for a caller that already holds the lock.</summary>
    private ValueTask<AcquireReply> AskUpgradeAsync(
        TimeSpan wait, AcquireOptions how, AmbientLocks flow, CancellationToken cancellationToken) =>
        DeadlockDetector.AcquireAsync(
            _runtime,
            Key,
            new LockRequest
            {
                Id = RequestId.New(),
                Holder = how.Holder,
                Mode = LockMode.Upgradeable,
                Raises = Id,
                Ttl = Ttl,
                Wait = wait > TimeSpan.Zero ? wait : TimeSpan.Zero,
                NeedsConfirm = true,
            },
            how,
            flow,
            cancellationToken);

    /// <summary>Whether the service has renewed a read lock for the writer. The reply to a renewal from before the
    /// upgrade does not count.</summary>
    private bool ShowsLostUpgrade_NeedsLock(in RenewReply reply) =>
        reply.IsUpgradeable && _options.Mode == LockMode.Exclusive && reply.CountedFrom > _upgradedAt;

    private void Raise(LockGrant grant)
    {
        lock (_gate)
        {
            _token = grant.Token;
            _upgradedAt = Now();
            _options = _options with { Mode = LockMode.Exclusive };
            _schedule.MarkRenewed(
                new RenewReply(RenewOutcome.Renewed, grant.ValidFor, grant.CountedFrom), Now(), _runtime.Timer.Count);
            ScheduleNext_NeedsLock();
        }
    }
}
