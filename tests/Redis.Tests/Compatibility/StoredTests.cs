using System.Text.Json;
using LockActors.Actors;
using LockActors.Client;
using LockActors.Redis.Recipes;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>This release reads everything that earlier releases stored in Redis.</summary>
public sealed class StoredTests
{
    private const string First = "d3c6adf";
    private const string Second = "58d0167";
    private const string Sixth = "45953fe1";
    private const string Eighth = "f5b215f2";
    private const string Leases = "leases.redis";

    [RedisTheory]
    [InlineData(First, 1)]
    [InlineData(First, 3)]
    [InlineData(Second, 1)]
    [InlineData(Second, 3)]
    public async Task Lease_OfAnEarlierRelease_IsItsHoldersUntilThatReleasesIt(string release, int masters)
    {
        await using var rig = await StartAsync(release, Leases, masters);
        var (service, then) = (rig.Service(), StoredData.Grant(release, Leases, "stored/held"));

        Assert.Equal(LockOutcome.Busy, (await service.TryAsync("stored/held")).Outcome);
        var holder = (await service.GetAsync("stored/held")).Holder!;
        Assert.Equal(("worker 1|ü", then.Token), (holder.Name, holder.Token));
        Assert.Equal(
            RenewOutcome.Renewed, (await service.RenewAsync("stored/held", then.Lease, LockRequests.Ttl)).Outcome);
        Assert.Equal(
            new ReleaseReply(ReleaseOutcome.Released),
            await service.ReleaseAsync("stored/held", then.Lease, then.Request));

        // One token began the epoch of the service that went on with the lease, and one marked its release.
        Assert.Equal(then.LastToken.Value + 3, (await service.TakeAsync("stored/held")).Token.Value);
    }

    [RedisTheory]
    [InlineData("mixed", LockOutcome.Granted)]
    [InlineData("fixed", LockOutcome.Rejected)]
    public async Task Permits_OfAnEarlierRelease_AdmitAnotherLimitOnlyIfMarkedAsMixed(string key, LockOutcome expected)
    {
        await using var rig = await StartAsync(Eighth, Leases);

        // The id of the Redis that wrote the keys would look like a failover.
        await rig.Server.AskAsync($"DEL {{lock:{key}}}:master");
        var reply = await rig.Service().AcquireAsync(key, LockRequests.In(LockMode.Semaphore) with { Limit = 4 });

        Assert.Equal(expected, reply.Outcome);
    }

    /// <summary>How often it was taken again is not stored, so one release does not free it.</summary>
    [RedisTheory]
    [InlineData(First)]
    [InlineData(Second)]
    public async Task ReenteredLease_OfAnEarlierRelease_OutlastsOneRelease(string release)
    {
        await using var rig = await StartAsync(release, Leases);
        var (service, then) = (rig.Service(), StoredData.Grant(release, Leases, "stored/reentered"));

        var reply = await service.ReleaseAsync("stored/reentered", then.Lease, then.Request);

        Assert.Equal((ReleaseOutcome.Released, 1), (reply.Outcome, reply.HoldsLeft));
        Assert.Equal(LockOutcome.Busy, (await service.TryAsync("stored/reentered")).Outcome);
        Assert.Equal(
            RenewOutcome.Renewed, (await service.RenewAsync("stored/reentered", then.Lease, LockRequests.Ttl)).Outcome);
    }

    [RedisFact]
    public async Task Scope_OfAnEarlierRelease_LetsItsClientInAgain()
    {
        await using var rig = await StartAsync(Second, Leases);
        var (service, then) = (rig.Service(), StoredData.Grant(Second, Leases, "stored/reentered"));
        var scope = ReentrancyScope.FromBits(new Guid("9e27e26f98068c3aff0ea8aefcceab1c"));

        // The holder shows that it lives.
        await service.RenewAsync("stored/reentered", then.Lease, LockRequests.Ttl);
        var reply = await service.AcquireAsync(
            "stored/reentered", LockRequests.New() with { ReentrancyScope = scope });

        Assert.Equal(then.Lease, reply.Grant?.LeaseId);
    }

    [RedisTheory]
    [InlineData(First)]
    [InlineData(Second)]
    public async Task FencingCounter_OfAnEarlierRelease_IsBelowTheNextToken(string release)
    {
        await using var rig = await StartAsync(release, Leases);
        var then = StoredData.Grant(release, Leases, "stored/released");

        Assert.Equal(then.LastToken.Value + 1, (await rig.Service().TakeAsync("stored/released")).Token.Value);
    }

    [RedisTheory]
    [InlineData(First)]
    [InlineData(Second)]
    public async Task Values_OfEarlierRecipes_AreReadAndKeepTheirOrder(string release)
    {
        await using var rig = await StartAsync(release, "recipes.redis");
        var plain = await rig.PlainAsync();
        var token = new FencingToken(4_000_000_000_000_000);
        var (older, newer) = (new FencingToken(token.Value - 1), new FencingToken(token.Value + 1));

        var fenced = new FencedWrite(plain);
        Assert.Equal("written then", await fenced.ReadAsync("stored/fenced"));
        Assert.Equal(new OrderedWriteResult(false, token.Value), await fenced.WriteAsync("stored/fenced", "", older));
        Assert.True((await fenced.WriteAsync("stored/fenced", "", token)).IsWritten);

        var facts = new TimestampedWrite(plain);
        Assert.Equal("fact of 4", await facts.ReadAsync("stored/timestamped"));
        Assert.Equal(new OrderedWriteResult(false, 4), await facts.WriteAsync("stored/timestamped", "", 4));
        Assert.True((await facts.WriteAsync("stored/timestamped", "", 5)).IsWritten);

        Assert.Equal(
            new FirstWriteResult(false, "the first"), await new FirstWrite(plain).WriteAsync("stored/first", "late"));
        Assert.Equal("page of then", await new SharedCache(rig.Service(), plain).GetOrCreateAsync(
            "stored/page", static _ => Task.FromResult("created again"), LockRequests.Ttl));

        var queue = new WriteQueue(plain, "stored");
        var applied = new List<string>();
        Assert.Equal(4, await queue.EnqueueAsync("+2"));
        Assert.Equal(0, await queue.DrainAsync(older, ApplyAsync));
        Assert.Equal(3, await queue.DrainAsync(newer, ApplyAsync));
        Assert.Equal(["2:-3|1", "3:+1", "4:+2"], applied);

        Task ApplyAsync(long number, string write, CancellationToken cancellationToken)
        {
            applied.Add($"{number}:{write}");
            return Task.CompletedTask;
        }
    }

    [RedisTheory]
    [InlineData("grain/Exclusive")]
    [InlineData("grain/scope")]
    public async Task SavedLock_OfAnEarlierRelease_IsResumedAndReleased(string key)
    {
        await using var rig = await StartAsync(Sixth, Leases);
        var service = rig.Service();
        using var client = new LockClient(service, new() { CleanupTimeout = LockRequests.Patience });
        var saved = JsonSerializer.Deserialize<SavedLock[]>(StoredData.Read(Sixth, "saved-locks.json"))!
            .Single(one => one.Key == key);

        var handle = await client.TryResumeAsync(saved);

        var holder = (await service.GetAsync(key)).Holder!;
        Assert.Equal(("ann", handle!.FencingToken), (holder.Name, holder.Token));
        Assert.True(await handle.ReleaseAsync());
        Assert.True((await service.TakeAsync(key)).Token > saved.FencingToken);
    }

    [RedisTheory]
    [InlineData("grain")]
    [InlineData("processes")]
    public async Task SharedLeases_OfAnEarlierRelease_AdmitNeitherAWriterNorAThirdPermit(string writer)
    {
        await using var rig = await StartAsync(Sixth, Leases);
        var service = rig.Service();
        var permit = LockRequests.New() with { Mode = LockMode.Semaphore, Limit = 2 };

        Assert.Equal(LockOutcome.Busy, (await service.TryAsync($"{writer}/Shared")).Outcome);
        Assert.Equal(LockOutcome.Busy, (await service.AcquireAsync($"{writer}/Semaphore", permit)).Outcome);
        Assert.Equal(LockMode.Shared, (await service.GetAsync($"{writer}/Shared")).Holder!.Mode);
        Assert.Equal(LockMode.Semaphore, (await service.GetAsync($"{writer}/Semaphore")).Holder!.Mode);
    }

    [RedisFact]
    public async Task RestartKeys_OfAnEarlierRelease_GiveTheAgeOfTheDataAndExtendTheGracePeriod()
    {
        await using var rig = await RedisRig.StartAsync(options: new() { Durable = true });
        await StoredKeys.LoadAsync(await rig.PlainAsync(), Sixth, "restart.redis", age: TimeSpan.FromDays(1));
        var store = rig.Store(static options => options with { YoungMasters = YoungMasters.Exclude });

        Assert.Equal(1, (await ((IMayLoseData)store).ReadAgeAsync()).Days);
        Assert.Contains("(GracePeriod)", (await rig.Service(store).TryAsync("free")).Cause, StringComparison.Ordinal);
    }

    private static async Task<RedisRig> StartAsync(string release, string name, int masters = 1)
    {
        var rig = await RedisRig.StartAsync(masters);
        for (var master = 0; master < masters; master++)
        {
            await StoredKeys.LoadAsync(await rig.PlainAsync(master), release, name);
        }

        return rig;
    }
}
