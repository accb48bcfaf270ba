namespace LockActors.Engine;

/// <summary>An acquire that runs, or runs again, after a call to the store.</summary>
/// <param name="NewLease">The id to use if it is granted a new lease.</param>
/// <param name="Since">When its call arrived.</param>
internal readonly record struct PostponedAcquire(LockRequest Request, LeaseId NewLease, TimeSpan Since)
{
    public PostponedAcquire(Waiter waiter)
        : this(waiter.Request, waiter.Own, waiter.Since) => Delay = waiter.Delay;

    /// <summary>The delay of the request's latest call.</summary>
    public CallerDelay Delay { get; } = new(Request.RoundTrip, Since);

    /// <summary>The request, which may have become overdue meanwhile.</summary>
    public LockRequest RequestAt(TimeSpan now) =>
        Request.AlwaysConfirms && now - Since > LockRequest.OverdueAfter ? Request with { IsOverdue = true } : Request;
}
