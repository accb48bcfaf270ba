namespace LockActors.Client;

/// <summary>Turns a saved lock into a held lease, by renewing it.</summary>
internal static class LeaseResumer
{
    /// <summary>A call to a silo that has crashed is never answered, so it is repeated after this time.</summary>
    private static readonly TimeSpan LongestAttempt = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    /// <returns>Null if the lease has ended.</returns>
    public static async ValueTask<ILockHandle?> TryResumeAsync(
        ClientRuntime runtime, SavedLock saved, AcquireOptions options, CancellationToken cancellationToken)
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

        var reply = await RenewAsync(runtime, saved.Key, lease, options, cancellationToken).ConfigureAwait(false);
        if (reply.Outcome == RenewOutcome.Lost)
        {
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
        options = options with { Mode = saved.Mode, MinHold = TimeSpan.Zero };
        return new HeldLease(runtime, grant, hold, options) { IsSaved = true }.Begin();
    }

    /// <summary>Retries until the lease is renewed or known to be lost.</summary>
    private static async Task<RenewReply> RenewAsync(
        ClientRuntime runtime,
        LockKey key,
        LeaseId lease,
        AcquireOptions options,
        CancellationToken cancellationToken)
    {
        var giveUpAt = runtime.Time.Monotonic().After(options.WaitOrMaxValue);
        while (true)
        {
            ObjectDisposedException.ThrowIf(runtime.IsClosed, typeof(LockClient));
            RenewReply reply;
            try
            {
                reply = await runtime.Service.RenewAsync(key, lease, options.Ttl, cancellationToken).AsTask()
                    .Observed().WaitAsync(LongestAttempt, runtime.Time, cancellationToken).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                reply = new RenewReply(RenewOutcome.Unavailable);
            }

            var now = runtime.Time.Monotonic();
            switch (reply.Outcome)
            {
                case RenewOutcome.Rejected:
                    throw new LockRejectedException(key, reply.Violation!);
                case RenewOutcome.Lost:
                case RenewOutcome.Renewed when now < reply.ValidUntil:
                    return reply;
                case var _ when now + RetryPause >= giveUpAt:
                    throw new LockUnavailableException(key, reply.Cause?.TrimEnd('.'));
                default:
                    await Task.Delay(RetryPause, runtime.Time, cancellationToken).ConfigureAwait(false);
                    break;
            }
        }
    }
}
