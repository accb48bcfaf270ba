namespace LockActors;

/// <summary>A lock service that can be told that a cancellation is a timeout. A caller's deadline comes just before
/// that of the service, which would otherwise count the request as cancelled.</summary>
internal interface IReportsTimeouts
{
    /// <summary>Cancels a request, as a timeout if it is one and the service can be told. It does not look behind a
    /// decorator, which must see every cancellation.</summary>
    static ValueTask<CancelOutcome> CancelAsync(
        ILockService service, LockKey key, RequestId request, CancelReason reason) =>
        reason != CancelReason.Cancelled && service is IReportsTimeouts reporting
            ? reporting.TimeOutAsync(key, request, reason)
            : service.CancelAsync(key, request, CancellationToken.None);

    /// <summary>Cancels a request as <see cref="ILockService.CancelAsync"/> does, for one kind of timeout.</summary>
    ValueTask<CancelOutcome> TimeOutAsync(LockKey key, RequestId request, CancelReason reason);
}
