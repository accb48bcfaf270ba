namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>The requests and calls of the round-trip tests.</summary>
internal static class Calls
{
    /// <summary>The number of concurrent callers. It is so high that batches of 16 also exceed every bound.</summary>
    public const int Callers = 100;

    public static readonly TimeSpan Ttl = TimeSpan.FromMinutes(5);

    /// <summary>A request that waits.</summary>
    /// <param name="limit">The limit, if the mode is semaphore. Default: room for all callers and one more.</param>
    public static LockRequest Request(LockMode mode, int limit = Callers + 1) => new()
    {
        Id = RequestId.New(),
        Mode = mode,
        Limit = mode == LockMode.Semaphore ? limit : 0,
        Ttl = Ttl,
        Wait = TimeSpan.FromHours(1),
    };

    /// <summary>One new request like this one for each caller.</summary>
    public static LockRequest[] Many(LockRequest request, int callers = Callers) =>
        [.. Enumerable.Range(0, callers).Select(_ => request with { Id = RequestId.New() })];

    public static IEnumerable<RoundTripRun.Call<AcquireReply>> Acquire(params IEnumerable<LockRequest> requests) =>
        requests.Select(static request =>
            new RoundTripRun.Call<AcquireReply>((service, key, token) => service.AcquireAsync(key, request, token)));

    public static IEnumerable<RoundTripRun.Call<AcquireReply>> TryAcquire(IEnumerable<LockRequest> requests) =>
        Acquire(requests.Select(static request => request with { Wait = TimeSpan.Zero }));

    public static IEnumerable<RoundTripRun.Call<RenewReply>> Renew(params IEnumerable<LeaseId> leases) =>
        leases.Select(static lease =>
            new RoundTripRun.Call<RenewReply>((service, key, token) => service.RenewAsync(key, lease, Ttl, token)));

    public static IEnumerable<RoundTripRun.Call<ReleaseReply>> Release(params IEnumerable<LeaseId> leases) =>
        leases.Select(static lease => new RoundTripRun.Call<ReleaseReply>(
            (service, key, token) => service.ReleaseAsync(key, lease, null, token)));

    /// <summary>The same call for each caller.</summary>
    public static IEnumerable<RoundTripRun.Call<T>> Repeat<T>(RoundTripRun.Call<T> call) =>
        Enumerable.Repeat(call, Callers);

    /// <summary>Checks that every reply is a grant, and returns the leases.</summary>
    public static LeaseId[] LeasesOf(IEnumerable<AcquireReply> replies) => [.. replies.Select(static reply =>
    {
        Assert.True(reply.IsGranted, $"{reply.Outcome} {reply.Cause} {reply.Violation}");
        return reply.Grant.LeaseId;
    })];

    /// <summary>Checks that some try-acquires were granted, and that all others were refused as busy.</summary>
    public static void AssertGranted(int expected, AcquireReply[] replies)
    {
        Assert.Equal(expected, replies.Count(static reply => reply.IsGranted));
        Assert.All(replies.Where(static reply => !reply.IsGranted), static reply =>
            Assert.Equal(LockOutcome.Busy, reply.Outcome));
    }

    public static void AssertReleased(ReleaseReply[] replies) =>
        Assert.All(replies, static reply => Assert.Equal(ReleaseOutcome.Released, reply.Outcome));
}
