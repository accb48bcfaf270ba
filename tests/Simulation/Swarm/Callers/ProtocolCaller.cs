using LockActors.Contracts;

namespace LockActors.Simulation.Swarm;

/// <summary>A caller of the grain's own methods, written as docs/develop/ORLEANS-PROTOCOL.md advises. It long-polls,
/// and repeats a call that has failed.</summary>
internal sealed class ProtocolCaller(ClientProcess process, ILockGrain grain)
    : Caller(process.World, CallerKind.Protocol, process.Node, $"{process}")
{
    public static readonly TimeSpan LongPoll = TimeSpan.FromSeconds(1);

    private const int MostAttempts = 3;

    public ILockGrain LockGrain => grain;

    /// <summary>Polls a request until it is granted or refused.</summary>
    /// <returns>The grant, and when the call that got it was sent; null if it was refused.</returns>
    public async Task<(GrantNotice Grant, TimeSpan SentAt)?> PollAsync(
        AcquireCall call, CancellationToken cancellationToken)
    {
        var askedAt = Node.Monotonic();
        try
        {
            while (true)
            {
                var sentAt = Node.Monotonic();
                var poll = call with { WaitedFor = sentAt - askedAt, Hold = LongPoll };
                var result = await RetryAsync(
                    () => grain.AcquireAsync(poll), static result => result.Outcome == LockOutcome.Unavailable);
                if (result.Outcome == LockOutcome.Rejected)
                {
                    throw new LockRejectedException(Key, new(result.Field!, result.Message!));
                }

                if (result.Outcome is not (LockOutcome.Queued or LockOutcome.Ended))
                {
                    return result.Grant is { } grant ? (grant, sentAt) : null;
                }

                cancellationToken.ThrowIfCancellationRequested();
                if (result.Outcome == LockOutcome.Ended)
                {
                    throw new LockUnavailableException(Key, $"its request has ended: {result.Reason}");
                }
            }
        }
        catch (Exception error) when (IsExpected(error))
        {
            await RetryAsync(
                () => grain.CancelAsync(call.RequestId), static outcome => outcome == CancelOutcome.Unavailable);
            throw;
        }
    }

    /// <exception cref="LockUnavailableException">No attempt has succeeded.</exception>
    public async Task<T> RetryAsync<T>(Func<ValueTask<T>> call, Func<T, bool> hasFailed)
    {
        for (var attempt = 0; attempt < MostAttempts; attempt++)
        {
            try
            {
                if (await call() is var result && !hasFailed(result))
                {
                    return result;
                }
            }
            catch (Exception error) when (error is OrleansException or TimeoutException)
            {
                // The outcome is unknown.
            }

            await Task.Delay(LongPoll / 2, Node);
        }

        throw new LockUnavailableException(Key, "the grain does not answer");
    }

    protected override async Task<HeldLock?> AcquireAsync(Claim claim, CancellationToken cancellationToken)
    {
        var call = new AcquireCall
        {
            Holder = $"{this}",
            Mode = claim.Mode,
            Limit = claim.Options.Limit,
            AllowMixedLimits = claim.Options.AllowMixedLimits == true,
            Permits = claim.Options.Permits,
            Scope = claim.Options.ReentrancyScope.ToBits(),
            Ttl = claim.Options.Ttl,
            Wait = claim.Options.Wait,
        };
        if (await PollAsync(call, cancellationToken) is not var (grant, sentAt))
        {
            return null;
        }

        var held = new HeldProtocolLease(this, claim, call, grant, sentAt);
        World.Checker.OnGranted(claim, held);
        World.Watch(held.KeepAsync());
        return held;
    }

    protected override Task<RevokeOutcome> SendRevokeAsync(long? token) => token is null
        ? Task.FromResult(RevokeOutcome.NotHeld)
        : RetryAsync(() => grain.RevokeAsync(token), static outcome => outcome == RevokeOutcome.Unavailable);

    protected override async Task<bool> IsShownFreeAsync() =>
        (await RetryAsync(grain.DescribeAsync, static view => view is null))!.ToSnapshot().State == LockState.Free;
}
