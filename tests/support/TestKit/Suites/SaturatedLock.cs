namespace LockActors.TestKit;

/// <summary>A lock that gets more requests than it can serve, although each hold is short.</summary>
public static class SaturatedLock
{
    /// <summary>Runs 25 holds of 0.3 s on <c>api/search</c>. During each, three waiters time out after 0.2 s, and one
    /// try-acquire is refused.</summary>
    public static async Task RunAsync(ILockService service, SimClock clock)
    {
        const string Key = "api/search";
        for (var number = 1; number <= 125; number += 5)
        {
            var grant = (await service.AcquireAsync(Key, Some.LockRequest(number))).Grant!;
            var waiters = Enumerable.Range(number + 1, 3)
                .Select(waiter => service.AcquireAsync(Key, Some.LockRequest(waiter, wait: 0.2)).AsTask()).ToList();
            await service.AcquireAsync(Key, Some.LockRequest(number + 4));
            clock.Advance(0.2);
            await Task.WhenAll(waiters).Soon();
            clock.Advance(0.1);
            await service.ReleaseAsync(Key, grant.LeaseId);
        }
    }
}
