using LockActors.Client;
using LockActors.Contracts;
using LockActors.TestKit;

namespace LockActors.Grains.Tests.StoredHolders;

/// <summary>A new activation knows exactly the readers and permits that the previous one had.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ReplacedSiloTests : IAsyncLifetime, IAsyncDisposable
{
    /// <summary>The TTL outlasts every test, so a lock that is blocked until its expiry stays blocked.</summary>
    private static readonly AcquireOptions Writer =
        new() { Ttl = TimeSpan.FromMinutes(9), Wait = ApplicationCluster.Patience };

    private static readonly AcquireOptions Reader = Writer with { Mode = LockMode.Shared };
    private static readonly AcquireOptions Upgradeable = Writer with { Mode = LockMode.Upgradeable };
    private static readonly AcquireOptions Permit = Writer with { Mode = LockMode.Semaphore, Limit = 2 };

    private readonly ReplaceableLockSilo _silo = new();

    public static TheoryData<StoreKind> Stores => [.. Enum.GetValues<StoreKind>()];

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _silo.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Resume_OfExpiredPermitsAfterARestart_AdmitsOnlyTheTwoHolders(StoreKind store)
    {
        await _silo.StartAsync(store);
        var first = await SaveAsync("permits", Permit);
        var expired = new List<SavedLock>();
        while (expired.Count < 5)
        {
            expired.Add(await SaveShortPermitAsync(first));
        }

        // Each of these acquires is granted when the permit before it has expired.
        var second = await SaveAsync("permits", Permit);

        await _silo.RestartAsync();

        Assert.Equal((0, 2), (await CountResumedAsync([.. expired]), await CountResumedAsync(first, second)));
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Resume_OfAReleasedLockAfterAKill_ReturnsNull(StoreKind store)
    {
        await _silo.StartAsync(store);
        SavedLock[] staying = [await SaveAsync("permits", Permit), await SaveAsync("readers", Reader)];
        SavedLock[] released = [await SaveAsync("permits", Permit), await SaveAsync("readers", Upgradeable)];
        await ReleaseAsync(released);
        SavedLock[] next = [await SaveAsync("permits", Permit), await SaveAsync("readers", Upgradeable)];

        await _silo.KillAsync();

        Assert.Equal((0, 4), (await CountResumedAsync(released), await CountResumedAsync([.. staying, .. next])));
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Release_AfterTheMigrationStateWasLost_FreesEveryLockAtOnce(StoreKind store)
    {
        await _silo.StartAsync(store);
        SavedLock[] held =
        [
            await SaveAsync("writer", Writer),
            await SaveAsync("permits", Permit), await SaveAsync("permits", Permit),
            await SaveAsync("readers", Reader), await SaveAsync("readers", Reader),
        ];

        await _silo.StopAndLoseMigrationStateAsync();
        await ReleaseAsync(held);

        Assert.Empty(await FindBlockedAsync(Writer, "writer", "permits", "readers"));
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Acquire_AfterAKill_GetsAReleasedReadLockAndAFreePermitAtOnce(StoreKind store)
    {
        await _silo.StartAsync(store);
        SavedLock[] held = [await SaveAsync("writer", Writer), await SaveAsync("readers", Reader)];
        await SaveAsync("permits", Permit);

        await _silo.KillAsync();
        await ReleaseAsync(held);

        Assert.Empty(await FindBlockedAsync(Writer, "writer", "readers"));
        Assert.Empty(await FindBlockedAsync(Permit, "permits"));
        Assert.Equal(["permits"], await FindBlockedAsync(Permit, "permits"));
    }

    [RedisTheory]
    [MemberData(nameof(Stores))]
    public async Task Describe_AfterAKill_ShowsEveryHolderWithItsName(StoreKind store)
    {
        await _silo.StartAsync(store);
        await SaveAsync("readers", Reader with { Holder = "ann" });
        await SaveAsync("readers", Reader with { Holder = "bob" });
        await SaveAsync("readers", Upgradeable with { Holder = "cy" });
        await SaveAsync("permits", Permit with { Holder = "dee", Limit = 3 });
        await SaveAsync("permits", Permit with { Holder = "eve", Limit = 3, Permits = 2 });

        await _silo.KillAsync();

        Assert.Equal(
            [("ann", LockMode.Shared), ("bob", LockMode.Shared), ("cy", LockMode.Upgradeable)],
            (await DescribeAsync("readers")).Select(static holder => (holder.Name, holder.Mode)).Order());
        Assert.Equal(
            [("dee", 1), ("eve", 2)],
            (await DescribeAsync("permits")).Select(static holder => (holder.Name, holder.Permits)).Order());
    }

    /// <summary>Repeats a call until the caller's silo has found the new silo.</summary>
    private static async Task<T> WhenAvailableAsync<T>(Func<ValueTask<T>> call)
    {
        T answer = default!;
        await Poll.UntilAsync(TryAsync, "the new silo", ApplicationCluster.Patience);
        return answer;

        async Task<bool> TryAsync()
        {
            try
            {
                answer = await call();
                return true;
            }
            catch (Exception error) when (error is LockUnavailableException or OrleansException)
            {
                return false;
            }
        }
    }

    private async Task<SavedLock> SaveAsync(string key, AcquireOptions options)
    {
        await using var handle = await _silo.Locks.AcquireAsync(key, options);
        return await handle.DetachAsync();
    }

    /// <summary>It uses no handle, which a busy machine could not save within so short a TTL.</summary>
    private async Task<SavedLock> SaveShortPermitAsync(SavedLock beside)
    {
        LockGrant? grant = null;
        await Poll.UntilAsync(TryAsync, "the second permit", ApplicationCluster.Patience);
        return (beside with { FencingToken = grant!.Token }).WithSecretOf(grant.LeaseId, hold: null);

        async Task<bool> TryAsync()
        {
            var ttl = LockLimits.Default.MinTtl;
            var request = new LockRequest { Id = RequestId.New(), Mode = Permit.Mode, Limit = Permit.Limit, Ttl = ttl };
            grant = (await _silo.Service.AcquireAsync(beside.Key, request)).Grant;
            return grant is not null;
        }
    }

    /// <summary>Resumes saved locks, and leaves them held.</summary>
    private async Task<int> CountResumedAsync(params SavedLock[] locks)
    {
        var count = 0;
        foreach (var saved in locks)
        {
            if (await _silo.Locks.TryResumeAsync(saved, Writer) is { } handle)
            {
                await handle.DetachAsync();
                count++;
            }
        }

        return count;
    }

    private Task ReleaseAsync(SavedLock[] locks) => Assert.AllAsync(locks, async saved =>
    {
        var handle = await _silo.Locks.TryResumeAsync(saved, Writer);
        Assert.NotNull(handle);
        Assert.True(await handle.ReleaseAsync());
    });

    /// <summary>Tries each key once, and leaves the locks that it gets held.</summary>
    private async Task<List<string>> FindBlockedAsync(AcquireOptions options, params string[] keys)
    {
        var blocked = keys.ToList();
        var once = options with { Wait = TimeSpan.Zero };
        foreach (var key in keys)
        {
            if (await WhenAvailableAsync(() => _silo.Locks.TryAcquireAsync(key, once)) is { } handle)
            {
                await handle.DetachAsync();
                blocked.Remove(key);
            }
        }

        return blocked;
    }

    private async Task<IReadOnlyList<HolderSnapshot>> DescribeAsync(string key) =>
        (await WhenAvailableAsync(() => _silo.Grains.GetGrain<ILockGrain>(key).DescribeAsync()))!.ToSnapshot().Holders;
}
