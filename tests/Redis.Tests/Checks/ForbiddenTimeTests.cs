using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>Without the right to run <c>TIME</c>, the shared leases of two processes cannot be joined.</summary>
public sealed class ForbiddenTimeTests
{
    [RedisTheory]
    [InlineData(LockMode.Shared, LockMode.Shared, 0, true)]
    [InlineData(LockMode.Semaphore, LockMode.Semaphore, 2, true)]
    [InlineData(LockMode.Semaphore, LockMode.Semaphore, 1, false)]
    [InlineData(LockMode.Shared, LockMode.Exclusive, 0, false)]
    [InlineData(LockMode.Exclusive, LockMode.Shared, 0, false)]
    public async Task Try_OfASecondProcess_NamesTimeUnlessItConflicts(
        LockMode held, LockMode wanted, int limit, bool mayFit)
    {
        await using var rig = await RedisRig.StartAsync();
        await rig.Server.AskAsync("ACL SETUSER default -time");
        var (first, second) = (rig.Service(), rig.Service());
        var holder = await first.AcquireAsync("k", LockRequests.New() with { Mode = held, Limit = limit });
        var request = LockRequests.New() with { Mode = wanted, Limit = limit };

        var reply = await second.AcquireAsync("k", request);

        Assert.Equal(mayFit ? LockOutcome.Unavailable : LockOutcome.Busy, reply.Outcome);
        Assert.Equal(mayFit, reply.Cause?.Contains("TIME", StringComparison.Ordinal) == true);
        var waiting = second.AcquireAsync("k", request with { Id = RequestId.New(), Wait = LockRequests.Patience });
        await first.ReleaseAsync(holder.Grant!);
        Assert.True((await waiting).IsGranted);
    }
}
