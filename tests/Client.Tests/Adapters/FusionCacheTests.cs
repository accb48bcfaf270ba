using LockActors.Actors;
using LockActors.Client.Http;
using LockActors.FusionCache;
using LockActors.TestKit;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Serialization.SystemTextJson;

namespace LockActors.Client.Tests;

/// <summary>Two processes with a cache each, one distributed cache and one lock service.</summary>
public sealed class FusionCacheTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly LocalLockService _locks = new();
    private readonly IDistributedCache _distributed =
        new MemoryDistributedCache(Options.Create(new MemoryDistributedCacheOptions()));

    private readonly TaskCompletionSource<int> _computed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _asked;

    public void Dispose() => _locks.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Value_ThatIsMissing_IsComputedByOneProcess(bool isSynchronous)
    {
        using var here = NewCache();
        using var there = NewCache();

        var first = here.GetOrSetAsync<int>("answer", (_, _) => ComputeAsync()).AsTask();
        await Poll.UntilAsync(() => Volatile.Read(ref _asked) == 1, "the first to compute", Patience);
        var second = isSynchronous
            ? Task.Run(() => there.GetOrSet<int>("answer", (_, _) => ComputeAsync().GetAwaiter().GetResult()))
            : there.GetOrSetAsync<int>("answer", (_, _) => ComputeAsync()).AsTask();
        await Poll.UntilAsync(
            async () => (await _locks.ListAsync(new LockQuery())).Locks.Any(static one => one.WaiterCount == 1),
            "the second to wait",
            Patience);
        _computed.SetResult(42);

        Assert.Equal((42, 42), (await first, await second));
        Assert.Equal(1, _asked);
    }

    [Fact]
    public async Task Value_WhileTheLockServiceDoesNotAnswer_IsComputedAllTheSame()
    {
        using var silent = new HttpLockService(new Uri("http://127.0.0.1:1"));
        using var cache = NewCache(silent);
        _computed.SetResult(42);

        Assert.Equal(42, await cache.GetOrSetAsync<int>("answer", (_, _) => ComputeAsync()).AsTask().Soon());
    }

    /// <summary>FusionCache renews nothing, so a computation would outlast its lock.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lock_OfAClientThatRenewsByHand_IsRenewed(bool isSynchronous)
    {
        var clock = new SimClock();
        using var locks = new LocalLockService(time: clock);
        using var client = new LockClient(
            locks, new() { Acquire = new() { Renewal = Renewal.Manual } }, clock);
        var locker = new FusionCacheLocker(client);

        var held = isSynchronous
            ? locker.AcquireLock("", "", "", "", "answer", Patience, null, default)
            : await locker.AcquireLockAsync("", "", "", "", "answer", Patience, null, default);
        for (var i = 0; i < 12; i++)
        {
            clock.Advance(TimeSpan.FromSeconds(5));
        }

        Assert.True(((ILockHandle)held!).IsHeld);
        if (isSynchronous)
        {
            locker.ReleaseLock("", "", "", "", "answer", held, null, default);
        }
        else
        {
            await locker.ReleaseLockAsync("", "", "", "", "answer", held, null, default);
        }

        Assert.Equal(LockState.Free, (await locks.GetAsync("answer")).State);
    }

    private Task<int> ComputeAsync()
    {
        Interlocked.Increment(ref _asked);
        return _computed.Task;
    }

    private IFusionCache NewCache(ILockService? locks = null)
    {
        var services = new ServiceCollection();
        services.AddSingleton<ILockClient>(new LockClient(locks ?? _locks));
        services.AddFusionCache()
            .WithDistributedCache(_distributed)
            .WithSerializer(new FusionCacheSystemTextJsonSerializer())
            .WithLockActors();
        return services.BuildServiceProvider().GetRequiredService<IFusionCache>();
    }
}
