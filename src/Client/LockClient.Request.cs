using System.Runtime.CompilerServices;

namespace LockActors.Client;

public sealed partial class LockClient
{
    // Set if the service rejects blocks of fencing tokens, which local hand-offs need.
    private volatile bool _blocksRefused;

    /// <summary>Requests the lock from the service, which retries, cancels and confirms until the wait timeout. A
    /// request that was dropped from the queue is replaced by a new one. Without a grant, the next local waiter becomes
    /// active.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ILockHandle?> AcquireFromServiceAsync(
        LockKey key,
        AcquireOptions options,
        TimeSpan wait,
        TimeSpan waitUntil,
        LocalQueue? queue,
        AmbientLocks flow,
        CancellationToken cancellationToken)
    {
        ILockHandle? handle = null;
        try
        {
            using var either = cancellationToken.CanBeCanceled
                ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _runtime.Closing)
                : null;
            while (true)
            {
                ObjectDisposedException.ThrowIf(_runtime.IsClosed, this);
                var request = RequestOf(options, wait, queue);
                AcquireReply reply;
                try
                {
                    var ended = either?.Token ?? _runtime.Closing;
                    reply = await DeadlockDetector.AcquireAsync(_runtime, key, request, options, flow, ended)
                        .ConfigureAwait(false);
                }
                catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested || _runtime.IsClosed)
                {
                    throw WhyCancelled(cancellationToken);
                }

                wait = waitUntil - _time.Monotonic();
                switch (reply.Outcome)
                {
                    case LockOutcome.Granted:
                        RequestId? hold = options.ReentrancyScope.IsNone ? null : request.Id;
                        handle = Hold(new HeldLease(_runtime, reply.Grant!, hold, options, queue));
                        return handle;
                    case LockOutcome.Unavailable:
                        throw new LockUnavailableException(key, reply.Cause?.TrimEnd('.'));
                    case LockOutcome.Rejected when request.TokenBlock > 1 && reply.Violation!.Field == "tokenBlock":
                        _blocksRefused = true;
                        break;
                    case LockOutcome.Rejected:
                        throw new LockRejectedException(key, options.Explain(key, reply.Violation!));
                    case LockOutcome.Ended when wait > TimeSpan.Zero:
                        break;
                    case LockOutcome.TimedOut when request.Wait > TimeSpan.Zero && options.EndsWithATry:
                        wait = TimeSpan.Zero;
                        break;
                    default:
                        return null;
                }

                wait = wait > TimeSpan.Zero ? wait : TimeSpan.Zero;
            }
        }
        finally
        {
            if (handle is null)
            {
                queue?.ActivateNext();
            }
        }
    }

    private LockRequest RequestOf(AcquireOptions options, TimeSpan wait, LocalQueue? queue) => new()
    {
        Id = RequestId.New(),
        Holder = GrainNameOf(options) ?? (options.Holder.IsNone ? _options.Holder : options.Holder),
        ReentrancyScope = options.ReentrancyScope,
        Mode = options.Mode,
        Limit = options.Limit,
        Permits = options.Permits,
        Ttl = options.FirstTtl,
        Wait = wait,

        // A lease with the name of one grain is not handed off to another.
        TokenBlock = queue is null || _blocksRefused || GrainNameOf(options) is not null
            ? 1
            : _options.MaxLocalHandoffs + 1,
        NeedsConfirm = true,
        MayKeep = queue is not null && options.KeepIdle > TimeSpan.Zero,
        Keeper = queue is not null && options.KeepIdle > TimeSpan.Zero ? _runtime.Cache : null,

        // Only a local lock service sees this. Transports do not send it.
        IsInProcess = true,
    };

    /// <summary>The id of the calling grain, unless the application has chosen a name. A cached lease serves every
    /// grain of its silo, so it has the name of the process.</summary>
    private HolderName? GrainNameOf(AcquireOptions options) =>
        options is { Activation: { } activation, Holder.IsNone: true, KeepIdle.Ticks: 0 } && !_options.IsHolderSet
            ? activation.Name
            : (HolderName?)null;

    /// <summary>Returns the exception for a cancelled request: either its caller cancelled, or this client was
    /// disposed.</summary>
    private static Exception WhyCancelled(CancellationToken cancellationToken) =>
        cancellationToken.IsCancellationRequested
            ? new OperationCanceledException(cancellationToken)
            : new ObjectDisposedException(nameof(LockClient));

    /// <summary>Starts holding a lease, or releases it if this client was disposed in the meantime.</summary>
    private ILockHandle Hold(HeldLease lease)
    {
        var handle = lease.Begin();
        if (_runtime.IsClosed)
        {
            BackgroundWork.Run(() => LockHandle.GiveBackAsync(handle).AsTask(), _log.BackgroundWorkFailed);
            throw new ObjectDisposedException(nameof(LockClient));
        }

        return handle;
    }
}
