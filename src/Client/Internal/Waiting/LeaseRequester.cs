using System.Runtime.CompilerServices;

namespace LockActors.Client;

/// <summary>Builds the request of an acquire, sends it to the lock service, and turns its grant into a held lease.
/// </summary>
internal sealed class LeaseRequester(ClientRuntime runtime, LockClientOptions clientOptions)
{
    private readonly ReportedLosses _losses = new(runtime);
    private volatile bool _blocksRefused;

    /// <summary>Whether the service has rejected a block of fencing tokens, which lease reuse needs.</summary>
    public bool AreBlocksRefused => _blocksRefused;

    /// <summary>Requests the lock from the service, which retries, cancels and confirms until the wait timeout. A
    /// request that was dropped from the queue is replaced by a new one.</summary>
    /// <param name="admission">The caller's slot, which is freed unless a granted lease takes it over. If a full queue
    /// rejects an extra request, its caller keeps the slot, to return to the local queue.</param>
    /// <returns>Null if the lock was not acquired in time.</returns>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ILockHandle?> RequestAsync(
        AcquireArguments call, TimeSpan wait, Admission admission = default)
    {
        var keepsSlot = false;
        try
        {
            using var either = call.CancellationToken.CanBeCanceled
                ? CancellationTokenSource.CreateLinkedTokenSource(call.CancellationToken, runtime.Closing)
                : null;
            var ttlRetries = 0;
            var hasRepeatedTry = false;
            while (true)
            {
                ObjectDisposedException.ThrowIf(runtime.IsClosed, typeof(LockClient));
                var options = runtime.DefaultTtl.ApplyTo(call.Options);
                var request = RequestOf(options, wait, admission);
                AcquireReply reply;
                try
                {
                    var ended = either?.Token ?? runtime.Closing;
                    var mayLackMinHold = options.MinHold > TimeSpan.Zero
                        && (request.IsReentrant || request.Mode != LockMode.Exclusive);
                    var askedAt = mayLackMinHold ? runtime.Time.Monotonic() : default;
                    reply = await DeadlockDetector
                        .AcquireAsync(runtime, call.Key, request, call.Options, call.Flow, ended).ConfigureAwait(false);
                    if (reply is { IsGranted: true, Grant.Confirmed: false })
                    {
                        var hold = new LeaseHold(reply.Grant, HoldOf(request), call.Options.Context);
                        reply = await ConfirmationOf(hold).RunAsync(call.WaitUntil, ended).ConfigureAwait(false);
                    }

                    if (mayLackMinHold && reply.IsGranted)
                    {
                        reply = await EnsureMinHoldAsync(reply, request, call, askedAt, ended).ConfigureAwait(false);
                    }
                }
                catch (OperationCanceledException)
                    when (call.CancellationToken.IsCancellationRequested || runtime.IsClosed)
                {
                    throw WhyCancelled(call.CancellationToken);
                }

                var now = runtime.Time.Monotonic();
                wait = call.WaitUntil - now;
                switch (reply.Outcome)
                {
                    case LockOutcome.Granted:
                        var handle = Hold(request, reply.Grant!, options, admission);
                        keepsSlot = !admission.IsFollower;
                        admission.Queue?.OnGranted(call.Options);
                        (admission.MayReuse ? admission.Queue : null)?.OnHeld(request.Holder, now);
                        return handle;
                    case LockOutcome.Unavailable when either is not null && await runtime.Shutdown
                        .WaitForCancellationAsync(options, wait, either.Token).ConfigureAwait(false):
                        throw WhyCancelled(call.CancellationToken);
                    case LockOutcome.Unavailable:
                        throw new LockUnavailableException(call.Key, reply.Cause?.TrimEnd('.'));
                    case LockOutcome.Rejected when request.TokenBlock > 1 && reply.Violation!.Field == "tokenBlock":
                        _blocksRefused = true;
                        break;
                    case LockOutcome.Rejected when call.Options.GivenTtl is null
                        && ttlRetries++ < TtlRejection.MaxRetries
                        && runtime.DefaultTtl.TryFit(reply.Violation, options.Ttl):
                        break;
                    case LockOutcome.Rejected:
                        keepsSlot = admission.IsExtra && reply.Violation!.MayPass;
                        throw new LockRejectedException(call.Key, options.Explain(call.Key, reply.Violation!));
                    case LockOutcome.Ended when wait > TimeSpan.Zero:
                        break;
                    case LockOutcome.Ended when !hasRepeatedTry:
                        // Its grant has ended before it was confirmed, which does not mean that the lock is taken.
                        hasRepeatedTry = true;
                        break;
                    case LockOutcome.Ended:
                        throw new LockUnavailableException(call.Key, "its grant ended twice before it was confirmed");
                    case LockOutcome.TimedOut when request.Wait > TimeSpan.Zero && call.Options.EndsWithATry:
                        wait = TimeSpan.Zero;
                        break;
                    case LockOutcome.Busy when await runtime.UnansweredReleases
                        .TryFlushAsync(call.Key, call.CancellationToken).ConfigureAwait(false):
                        break;
                    default:
                        return null;
                }

                wait = wait > TimeSpan.Zero ? wait : TimeSpan.Zero;
            }
        }
        finally
        {
            if (!keepsSlot)
            {
                admission.Queue?.FreeSlot();
            }
        }
    }

    /// <summary>Renews a grant that is too short for its MinHold. The first renewal may be served by a shorter
    /// extension that was in flight, so there can be a second one.</summary>
    private async ValueTask<AcquireReply> EnsureMinHoldAsync(
        AcquireReply reply, LockRequest request, AcquireArguments call, TimeSpan askedAt, CancellationToken ended)
    {
        var check = new MinHoldCheck(call.Options.MinHold, request.Mode);
        var isMet = check.IsMetByGrant(reply.Grant!, askedAt, runtime.Time.Monotonic());
        for (var renewals = 0; !isMet && reply.IsGranted && renewals < 2; renewals++)
        {
            var hold = new LeaseHold(reply.Grant, HoldOf(request), call.Options.Context);
            var ttl = check.MinHold > reply.Grant.Ttl ? check.MinHold : reply.Grant.Ttl;
            askedAt = runtime.Time.Monotonic();
            reply = await ConfirmationOf(hold, ttl).RunAsync(call.WaitUntil, ended).ConfigureAwait(false);
            isMet = reply.IsGranted && check.IsMetByValidity(reply.Grant, askedAt, runtime.Time.Monotonic());
        }

        return reply;
    }

    /// <param name="ttl">The TTL of a renewal that takes the place of the confirmation. Default: none.</param>
    private GrantConfirmation ConfirmationOf(LeaseHold hold, TimeSpan? ttl = null)
    {
        Func<Task> release = () => LeaseRelease.SendAsync(runtime, hold).AsTask();
        var confirm = () => TryConfirmAsync(hold, ttl);
        return new(hold.Grant, confirm, release, release, runtime.Time, () => runtime.Shutdown.IsShutDown);
    }

    private async ValueTask<RenewReply> TryConfirmAsync(LeaseHold hold, TimeSpan? ttl)
    {
        try
        {
            var reply = ttl is null ? hold.ConfirmAsync(runtime.Service) : hold.RenewAsync(runtime.Service, ttl.Value);
            return await reply.ConfigureAwait(false);
        }
        catch (Exception error)
        {
            runtime.Log.RenewalThrew(error, hold.Key);
            return new(RenewOutcome.Unavailable, Cause: $"{error.GetType().Name}: {error.Message}");
        }
    }

    /// <summary>Returns the exception for a cancelled request: either its caller cancelled, or the client was
    /// disposed.</summary>
    private static Exception WhyCancelled(CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested
            ? new OperationCanceledException(cancellationToken)
            : new ObjectDisposedException(nameof(LockClient));

    private LockRequest RequestOf(AcquireOptions options, TimeSpan wait, Admission admission)
    {
        var mayCache = admission.MayReuse && options.KeepIdle > TimeSpan.Zero;
        return new()
        {
            Id = RequestId.New(),
            Holder = options.HolderAt(clientOptions),
            ReentrancyScope = options.ReentrancyScope,
            Mode = options.Mode,
            Limit = options.Limit,
            AllowMixedLimits = options.AllowMixedLimits ?? false,
            Permits = options.Permits,
            Ttl = options.FirstTtl,
            Wait = wait,
            WaitedLocally = admission.Waited,
            TokenBlock = admission.MayReuse && !_blocksRefused ? clientOptions.MaxLocalHandoffs + 1 : 1,
            NeedsConfirm = true,
            MayKeep = mayCache,
            Keeper = mayCache ? runtime.Cache : null,
            IsExtra = admission.IsExtra,

            // Only a local lock service sees these. Transports do not send them.
            IsInProcess = true,
            LossListener = _losses,
        };
    }

    /// <summary>Starts holding a lease, or releases it if the client was disposed in the meantime.</summary>
    private ILockHandle Hold(LockRequest request, LockGrant grant, AcquireOptions options, Admission admission)
    {
        var hold = HoldOf(request);
        if (runtime.IsClosed)
        {
            GiveBack(new HeldLease(runtime, grant, hold, options).Begin());
            throw new ObjectDisposedException(nameof(LockClient));
        }

        return new HeldLease(runtime, grant, hold, options, admission).Begin();
    }

    private static RequestId? HoldOf(LockRequest request) => request.ReentrancyScope.IsNone ? null : request.Id;

    private void GiveBack(ILockHandle handle) =>
        BackgroundWork.Run(() => LockHandle.GiveBackAsync(handle).AsTask(), runtime.Log.BackgroundWorkFailed);
}
