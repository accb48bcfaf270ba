namespace LockActors.Client;

/// <summary>Turns a saved lock into a held lease, by renewing it.</summary>
internal sealed class LeaseResumer(ClientRuntime runtime, LockClientOptions clientOptions)
{
    /// <summary>A call to a silo that has crashed is never answered, so it is repeated after this time.</summary>
    private static readonly TimeSpan LongestAttempt = TimeSpan.FromSeconds(5);

    private static readonly RetryBackoff Pauses = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(2));

    private readonly WarningThrottle _expiries = new(runtime.Time);

    /// <summary>Fills in what a call leaves unset from the saved lock. Only the grain that saved it for itself inherits
    /// how it is renewed, because a program may pass on a lock that only its receiver renews.</summary>
    public static AcquireOptions OptionsFor(SavedLock saved, AcquireOptions call) => call.Over(
        call.Activation is { } grain && grain.Name.Value == saved.SavedFor
            ? AcquireOptions.From(saved)
            : new() { Ttl = saved.Ttl });

    /// <returns>Null if the lease has ended.</returns>
    public async ValueTask<ILockHandle?> TryResumeAsync(
        SavedLock saved, AcquireOptions options, CancellationToken cancellationToken)
    {
        if (!saved.TryReadSecret(out var lease, out var hold))
        {
            throw new ArgumentException(
                $"The {saved} is incomplete or was changed. Keep its Key, FencingToken, Mode and Secret as SaveAsync "
                + "returned them.",
                nameof(saved));
        }

        if (options.FindViolation() is { } violation)
        {
            throw new LockRejectedException(saved.Key, violation);
        }

        options = options with
        {
            Mode = saved.Mode,
            Limit = saved is { Mode: LockMode.Semaphore, Limit: 0 } ? options.Limit : saved.Limit,
            MinHold = TimeSpan.Zero,
            KeepIdle = TimeSpan.Zero,
        };
        var request = new ResumeRequest(lease, options.Ttl)
        {
            Holder = saved.HasDefaultHolderName ? options.HolderAt(clientOptions) : options.Holder,
            Limit = options.Limit,
        };
        var reply = await SendAsync(saved.Key, request, options.WaitOrMaxValue, cancellationToken)
            .ConfigureAwait(false);
        if (reply.Outcome == RenewOutcome.Rejected)
        {
            throw new LockRejectedException(saved.Key, reply.Violation!.Field == TtlRejection.Field
                ? options.Explain(saved.Key, reply.Violation)
                : reply.Violation);
        }

        if (reply.Outcome == RenewOutcome.Lost)
        {
            if (MayHaveExpired(saved, reply.Reason) && _expiries.TryAdmit(out var others))
            {
                runtime.Log.SavedLockExpired(saved.Key, saved.FencingToken, saved.Ttl, others);
            }

            return null;
        }

        var grant = new LockGrant
        {
            Key = saved.Key,
            LeaseId = lease,
            Token = saved.FencingToken,
            Ttl = options.Ttl,
            ValidFor = reply.ValidFor,
            CountedFrom = reply.CountedFrom,
        };
        if (reply.IsUpgradeable && saved.Mode == LockMode.Exclusive)
        {
            // The store has lost the upgrade. The read lock that was renewed instead would keep writers out.
            var release = LeaseRelease.SendAsync(runtime, new(grant, hold, options.Context) { IsSaved = true });
            BackgroundWork.Watch(release.AsTask(), runtime.Log.BackgroundWorkFailed);
            return null;
        }

        return new HeldLease(runtime, grant, hold, options)
        {
            IsSaved = true,
            InheritsHolderName = request.Holder.IsNone,
        }.Begin();
    }

    /// <summary>Retries until the lease is renewed or known to be lost, or the request is rejected.</summary>
    private async Task<RenewReply> SendAsync(
        LockKey key, ResumeRequest request, TimeSpan wait, CancellationToken cancellationToken)
    {
        var giveUpAt = runtime.Time.Monotonic().After(wait);
        for (var retries = 0; ; retries++)
        {
            ObjectDisposedException.ThrowIf(runtime.IsClosed, typeof(LockClient));
            RenewReply reply;
            try
            {
                reply = await runtime.Service.ResumeOrRenewAsync(key, request, cancellationToken)
                    .Observed().WaitAsync(LongestAttempt, runtime.Time, cancellationToken).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                reply = new RenewReply(RenewOutcome.Unavailable);
            }

            var now = runtime.Time.Monotonic();
            switch (reply.Outcome)
            {
                case RenewOutcome.Rejected or RenewOutcome.Lost:
                case RenewOutcome.Renewed when now < reply.ValidUntil:
                    return reply;
                default:
                    var pause = Pauses.Pause(retries, giveUpAt - now)
                        ?? throw new LockUnavailableException(key, reply.Cause?.TrimEnd('.'));
                    await Task.Delay(pause, runtime.Time, cancellationToken).ConfigureAwait(false);
                    break;
            }
        }
    }

    /// <summary>A service that has restarted, or has evicted the idle lock, does not know why a lease ended. Its
    /// fencing token is about the time of its grant, and may show that it is too young to have expired.</summary>
    private bool MayHaveExpired(SavedLock saved, EndReason reason)
    {
        var age = Math.Abs((double)runtime.Time.UnixMicroseconds() - saved.FencingToken.Value);
        return reason == EndReason.Expired || (reason == EndReason.None && age > saved.Ttl.TotalMicroseconds / 2);
    }
}
