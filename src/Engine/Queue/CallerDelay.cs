namespace LockActors.Engine;

/// <summary>How slow the calls of a request are, which decides how long its provisional grant waits for a confirmation.
/// The default value is a caller without a delay.</summary>
/// <param name="RoundTrip">See <see cref="LockRequest.RoundTrip"/>.</param>
/// <param name="CalledAt">When the request's latest call arrived.</param>
internal readonly record struct CallerDelay(TimeSpan RoundTrip, TimeSpan CalledAt)
{
    public bool IsSlow => RoundTrip > TimeSpan.Zero;

    /// <summary>The confirm window of a grant that is sent now. It grows by one round trip, but only within the
    /// liveness window. So a slow caller that is gone blocks the lock no longer than any dead waiter can.</summary>
    public TimeSpan ConfirmWindow(LockLimits limits, TimeSpan now) =>
        limits.ConfirmWindow + Later(TimeSpan.Zero, Earlier(RoundTrip, CalledAt + limits.LivenessWindow - now));
}
