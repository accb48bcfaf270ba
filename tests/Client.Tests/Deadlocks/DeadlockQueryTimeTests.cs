using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>When a waiter that holds another lock asks for a deadlock.</summary>
public sealed class DeadlockQueryTimeTests : DeadlockTestBase
{
    [Fact]
    public async Task Query_DuringALongWait_FollowsAfterATenthOfItBetweenOneAndTenSeconds()
    {
        var begun = Clock.Now;
        var queries = new List<(double At, double RememberFor)>();
        var service = Interposed.Before(Service, (method, arguments) =>
        {
            if (method != nameof(ILockService.FindDeadlockAsync))
            {
                return null;
            }

            var query = arguments.OfType<DeadlockQuery>().Single();
            queries.Add(((Clock.Now - begun).TotalMilliseconds, query.RememberFor.TotalMilliseconds));
            return new ValueTask<IReadOnlyList<DeadlockLink>>([]);
        });
        using var client = new LockClient(service, time: Clock);
        var other = await Service.AcquireAsync("b", Some.LockRequest(1, ttl: 600));
        var wait = TakeAsync(client, Task.CompletedTask, ["a", "b"], Patient with { Ttl = TimeSpan.FromMinutes(10) });

        Inline.Run(() => Clock.Advance(140));

        await Service.ReleaseAsync("b", other.Grant!.LeaseId);
        Assert.True(await wait.Soon());
        Assert.Equal(
            [250, 500, 1_000, 2_000, 3_000, 4_000, 5_000, 6_000, 7_000, 8_000, 9_000, 10_000, 11_000, 12_100],
            queries[..14].Select(static query => query.At));
        Assert.Equal((10_000, 10_000), (queries[^2].At - queries[^3].At, queries[^1].At - queries[^2].At));

        // The service remembers each wait for two pauses and a second.
        Assert.Equal((1_500, 3_000, 21_000), (queries[0].RememberFor, queries[3].RememberFor, queries[^1].RememberFor));
    }

    /// <summary>The newest request of a cycle is its victim. A caller that stalls once its request is queued must not
    /// seem newer than one that has asked meanwhile.</summary>
    [Fact]
    public async Task Query_OfACallerThatStalledAfterSending_HasTheTimeOfItsRequest()
    {
        var asked = Clock.GetUtcNow();
        var reported = new HashSet<DateTimeOffset>();
        var service = Interposed.Before(Service, (method, arguments) =>
        {
            if (method == nameof(ILockService.AcquireAsync) && arguments.Contains((LockKey)"b"))
            {
                Clock.Advance(Step);
            }

            reported.UnionWith(arguments.OfType<DeadlockQuery>().Select(static query => query.AskedAt));
            return null;
        });
        using var client = new LockClient(service, time: Clock);
        var other = await Service.AcquireAsync("b", Some.LockRequest(1, ttl: 600));
        var wait = TakeAsync(client, Task.CompletedTask, ["a", "b"]);

        Inline.Run(() => Clock.Advance(1));

        await Service.ReleaseAsync("b", other.Grant!.LeaseId);
        Assert.True(await wait.Soon());
        Assert.Equal([asked], reported);
    }
}
