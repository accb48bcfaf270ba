namespace LockActors.Client;

/// <summary>One hold of a lease that has no handle yet or any more, with its calls to the service.</summary>
/// <param name="Request">The request that took the hold; null if the lease has only one.</param>
/// <param name="Context">The context of every call, however late it is made.</param>
internal readonly record struct LeaseHold(LockGrant Grant, RequestId? Request, ICallerContext? Context)
{
    public LockKey Key => Grant.Key;

    /// <summary>Whether the lease is saved, so that another handle may have released this hold.</summary>
    public bool IsSaved { get; init; }

    public ValueTask<RenewReply> ConfirmAsync(ILockService service) =>
        Context.Call(static it => it.service.ConfirmAsync(it.Grant.Key, it.Grant.LeaseId), (service, Grant));

    public ValueTask<ReleaseReply> ReleaseAsync(ILockService service) => Context.Call(
        static it => it.service.ReleaseAsync(it.Grant.Key, it.Grant.LeaseId, it.Request, CancellationToken.None),
        (service, Grant, Request));

    public ValueTask<RenewReply> RenewAsync(ILockService service, TimeSpan ttl) => Context.Call(
        static it => it.service.RenewAsync(it.Grant.Key, it.Grant.LeaseId, it.ttl), (service, Grant, ttl));

    public ValueTask<LetExpireOutcome> LetExpireAsync(ILockService service) => Context.Call(
        static it => it.service.LetExpireAsync(it.Grant.Key, it.Grant.LeaseId, it.Request), (service, Grant, Request));
}
