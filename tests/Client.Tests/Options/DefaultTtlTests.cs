using LockActors.Actors;
using LockActors.Client.Tests.Jobs;
using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>A client without a TTL, whose service is remote and does not allow the default of 30 s.</summary>
public sealed class DefaultTtlTests : JobTestBase
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    private readonly List<TimeSpan> _asked = [];

    [Theory]
    [InlineData(0.1, 20, 20)]
    [InlineData(0.1, 12.3456789, 12.345)]
    [InlineData(45, 600, 45)]
    public async Task Acquire_WithoutATtl_UsesTheNearestAllowedAndRemembersIt(double min, double max, double expected)
    {
        using var service = NewService(new() { MinTtl = Seconds(min), MaxTtl = Seconds(max) });
        using var client = new LockClient(Remote(service), time: Clock);

        await using var first = await client.AcquireAsync("a").Soon();
        await using var second = await client.TryAcquireAsync("b", new() { Limit = 2 }).Soon();

        Assert.Equal([LockRequest.DefaultTtl, Seconds(expected), Seconds(expected)], _asked);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(5, 0)]
    [InlineData(0, 10)]
    public async Task Renew_WithoutATtl_FitsTheLimitToo(int keepIdle, int minHold)
    {
        using var service = NewService(new() { MaxTtl = Limit });
        using var client = new LockClient(Remote(service), time: Clock);
        var options = new AcquireOptions { KeepIdle = Seconds(keepIdle), MinHold = Seconds(minHold) };
        await using var handle = await client.AcquireAsync("a", options).Soon();
        Clock.Advance(1);

        await handle.RenewAsync().AsTask().Soon();

        Assert.True(handle.IsHeld);
    }

    [Fact]
    public async Task AcquireAll_WithoutATtl_FitsALimitThatIsLoweredAgain()
    {
        using var before = NewService(new() { MaxTtl = Limit });
        using var after = NewService(new() { MaxTtl = Limit / 2 });
        var isLowered = false;
        var service = Interposed.Before(Remote(before), (name, arguments) =>
            isLowered && name == nameof(ILockService.AcquireAsync)
                ? new ValueTask<AcquireReply>(
                    after.AcquireAsync((LockKey)arguments[0]!, (LockRequest)arguments[1]!).AsTask())
                : null);
        using var client = new LockClient(service, time: Clock);
        await using var first = await client.AcquireAllAsync(["a", "b"]).Soon();
        isLowered = true;

        await using var second = await client.AcquireAllAsync(["c", "d"]).Soon();

        Assert.Equal(Limit / 2, (await after.GetAsync("d")).Holders[0].Ttl);
    }

    [Theory]
    [InlineData(30, 0, "ttlMs", "The time to live (AcquireOptions.Ttl) is 30s; it must be 100ms to 20s.")]
    [InlineData(0, 25, "minHold", "The time to live (MinHold) is 25s; it must be 100ms to 20s.")]
    public async Task Acquire_WithAnOptionAboveTheLimit_NamesThatOption(int ttl, int minHold, string field, string text)
    {
        using var service = NewService(new() { MaxTtl = Limit });
        using var client = new LockClient(Remote(service), time: Clock);
        AcquireOptions options = ttl > 0 ? new() { Ttl = Seconds(ttl) } : new() { MinHold = Seconds(minHold) };

        var error = await Assert.ThrowsAsync<LockRejectedException>(() => client.AcquireAsync("a", options).Soon());

        Assert.Equal(field, error.Violation.Field);
        Assert.EndsWith(text, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Acquire_WithLimitsThatContradictEachOther_IsRejected()
    {
        var service = Interposed.Before(Service, static (name, arguments) => name == nameof(ILockService.AcquireAsync)
            ? Reject(((LockRequest)arguments[1]!).Ttl)
            : null);
        using var client = new LockClient(service, time: Clock);

        await Assert.ThrowsAsync<LockRejectedException>(() => client.AcquireAsync("a").Soon());

        static object Reject(TimeSpan ttl) => new ValueTask<AcquireReply>(AcquireReply.Reject(
            new LockLimits { MaxTtl = Limit }.CheckTtl(ttl) ?? new LockLimits { MinTtl = 2 * Limit }.CheckTtl(ttl)!));
    }

    [Theory]
    [InlineData("0 2 * * *")]
    [InlineData("*/50 0 2 * * *")]
    public async Task Job_WithoutATtl_Runs(string schedule)
    {
        using var service = NewService(new() { MaxTtl = Limit });
        await using var instance = await StartAsync(Remote(service), schedule);

        Assert.Equal("succeeded", await instance.OutcomeAtAsync(Night));
    }

    private static TimeSpan Seconds(double count) => new((long)Math.Round(count * TimeSpan.TicksPerSecond));

    private LocalLockService NewService(LockLimits limits) => new(new LocalLockOptions { Limits = limits }, Clock);

    /// <summary>Hides the limits of a service, as a transport does, and notes the TTL of each acquire.</summary>
    private ILockService Remote(ILockService service) => Interposed.Before(service, (name, arguments) =>
    {
        if (name == nameof(ILockService.AcquireAsync))
        {
            _asked.Add(((LockRequest)arguments[1]!).Ttl);
        }

        return name == nameof(ILockService.GetService) ? new object() : null;
    });
}
