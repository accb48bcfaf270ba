namespace LockActors;

/// <summary>Carries the reason of a cancellation through <see cref="ILockService.CancelAsync"/>, which has no parameter
/// for it. A decorator of the service then sees every cancellation, and cannot drop its reason.</summary>
internal static class CancelContext
{
    private static readonly AsyncLocal<Cancellation?> Current = new();

    /// <summary>Cancels a request. It is asynchronous so that the reason does not stay in its caller's context.
    /// </summary>
    public static async ValueTask<CancelOutcome> CancelAsync(
        ILockService service, LockKey key, RequestId request, CancelReason reason)
    {
        Current.Value = new(request, reason);
        return await service.CancelAsync(key, request, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Why the current call cancels a request.</summary>
    public static CancelReason ReasonOf(RequestId request) =>
        Current.Value is { } current && current.Request == request ? current.Reason : CancelReason.Cancelled;

    private sealed record Cancellation(RequestId Request, CancelReason Reason);
}
