using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>A lock that is kept for <see cref="AcquireOptions.MinHold"/>, however short the work is.</summary>
public sealed class MinHoldTests : LocalTestBase
{
    private static readonly LockKey Key = Some.Key;
    private static readonly AcquireOptions Minute = new() { MinHold = TimeSpan.FromMinutes(1) };

    [Fact]
    public async Task Release_BeforeMinHoldIsOver_FreesTheLockThen()
    {
        var handle = await First.AcquireAsync(Key, Minute);
        var lost = handle.LostToken;
        Clock.Advance(1);

        Assert.True(await handle.ReleaseAsync());
        Assert.False(await handle.ReleaseAsync());
        Assert.False(handle.IsHeld || lost.IsCancellationRequested);

        // Nor is it handed over within the client.
        var patient = new AcquireOptions { Wait = TimeSpan.FromMinutes(2) };
        Task<ILockHandle>[] waits =
        [
            First.AcquireAsync(Key, patient).AsTask(), First.AcquireAsync(Key, patient).AsTask(),
            Second.AcquireAsync(Key, patient).AsTask(),
        ];
        Clock.Advance(58.9);
        Assert.All(waits, static wait => Assert.False(wait.IsCompleted));
        Clock.Advance(0.1);
        Assert.True((await (await Task.WhenAny(waits).Soon())).Token > handle.Token);
    }

    [Fact]
    public async Task Release_AfterMinHold_FreesTheLockAtOnce()
    {
        var handle = await First.AcquireAsync(Key, Minute);
        Clock.Advance(600);
        Assert.True(handle.IsHeld);

        Assert.True(await handle.ReleaseAsync());

        Assert.NotNull(await Second.TryAcquireAsync(Key));
    }

    [Fact]
    public async Task Client_DisposedOfAfterTheRelease_LeavesTheLockToMinHold()
    {
        await (await First.AcquireAsync(Key, Minute)).DisposeAsync();
        First.Dispose();

        await IsFreeAfterAMinuteAsync();
    }

    /// <summary>The first lease is as long as MinHold, the later ones are not.</summary>
    [Fact]
    public async Task Holder_ThatDies_BlocksTheLockForItsTimeToLiveOnly()
    {
        var handle = await First.AcquireAsync(Key, new() { MinHold = TimeSpan.FromMinutes(9) });
        Clock.Advance(TimeSpan.FromMinutes(20));
        First.Dispose();

        Clock.Advance(31);

        Assert.False(handle.IsHeld);
        Assert.NotNull(await Second.TryAcquireAsync(Key));
    }

    [Fact]
    public async Task LostToken_OfALongMinHold_FiresAsSoonAsWithout()
    {
        var handle = await First.AcquireAsync(Key, new() { MinHold = TimeSpan.FromMinutes(9) });
        await Service.RevokeAsync(Key);

        Clock.Advance(10);

        Assert.True(handle.LostToken.IsCancellationRequested);
    }

    [Fact]
    public async Task Scope_WhoseInnerHoldHasAMinHold_KeepsTheLockForIt()
    {
        var scope = ReentrancyScope.New();
        var outer = await First.AcquireAsync(Key, new() { ReentrancyScope = scope });
        Clock.Advance(5);
        var inner = await First.AcquireAsync(Key, Minute with { ReentrancyScope = scope });
        await inner.DisposeAsync();
        await outer.DisposeAsync();
        First.Dispose();

        await IsFreeAfterAMinuteAsync();
    }

    [Theory]
    [InlineData(10)]
    [InlineData(60)]
    public async Task Scope_ThatCrashesInAnInnerHoldWithAMinHold_KeepsTheLockForIt(int outerTtl)
    {
        var unrenewed = new AcquireOptions { ReentrancyScope = ReentrancyScope.New(), Renewal = Renewal.Manual };
        var outer = await First.AcquireAsync(Key, unrenewed with { Ttl = TimeSpan.FromSeconds(outerTtl) });
        var middle = await First.AcquireAsync(Key, unrenewed);
        Clock.Advance(5);

        var inner = await First.AcquireAsync(Key, unrenewed with { MinHold = Minute.MinHold });

        await IsFreeAfterAMinuteAsync();
        Assert.False(outer.IsHeld || middle.IsHeld || inner.IsHeld);
    }

    [Theory]
    [InlineData(LockMode.Shared, 0)]
    [InlineData(LockMode.Semaphore, 2)]
    public async Task Holder_ThatJoinsAnOlderLease_KeepsTheLockForItsOwnMinHold(LockMode mode, int limit)
    {
        var shared = Minute with { Mode = mode, Limit = limit };
        await (await First.AcquireAsync(Key, shared)).DisposeAsync();
        Clock.Advance(5);

        await (await First.AcquireAsync(Key, shared)).DisposeAsync();

        await IsFreeAfterAMinuteAsync();
    }

    [Fact]
    public async Task Set_ThatIsNotComplete_HoldsNothing()
    {
        await using (await Second.AcquireAsync("b"))
        {
            Assert.Null(await First.TryAcquireAllAsync(["a", "b"], Minute));
            Assert.NotNull(await Second.TryAcquireAsync("a"));
        }

        await (await First.AcquireAllAsync(["b", "c"], Minute)).DisposeAsync();
        Assert.Null(await Second.TryAcquireAsync("b"));
        Clock.Advance(60);
        Assert.NotNull(await Second.TryAcquireAllAsync(["b", "c"]));
    }

    [Theory]
    [InlineData(-1, "MinHold is -1s; it must be 0s to 1d.")]
    [InlineData(86401, "MinHold is 86401s; it must be 0s to 1d.")]
    [InlineData(
        601,
        "MinHold exceeds the maximum TTL. The time to live (MinHold) is 601s; it must be 100ms to 10m.")]
    public async Task MinHold_OutOfRange_IsRefusedAndNothingIsHeld(int seconds, string message)
    {
        var options = new AcquireOptions { MinHold = TimeSpan.FromSeconds(seconds) };

        var error = await Assert.ThrowsAsync<LockRejectedException>(() => First.AcquireAsync(Key, options).Soon());

        Assert.Equal(("minHold", message), (error.Violation.Field, error.Violation.Message));
        Assert.NotNull(await Second.TryAcquireAsync(Key));
    }

    [Fact]
    public async Task MinHold_OfTheClient_IsLiftedByACall()
    {
        using var client = new LockClient(Service, new() { Acquire = Minute }, Clock);
        await (await client.AcquireAsync("a")).DisposeAsync();
        await (await client.AcquireAsync("b", new() { MinHold = TimeSpan.Zero })).DisposeAsync();

        Assert.Null(await Second.TryAcquireAsync("a"));
        Assert.NotNull(await Second.TryAcquireAsync("b"));
        var wrong = new LockClientOptions { Acquire = new() { MinHold = TimeSpan.FromDays(2) } };
        Assert.Equal(
            "Acquire.MinHold is 2d; it must be 0s to 1d.", Assert.Throws<ArgumentException>(wrong.Validate).Message);
    }

    private async Task IsFreeAfterAMinuteAsync()
    {
        Clock.Advance(59.9);
        Assert.Null(await Second.TryAcquireAsync(Key));
        Clock.Advance(1);
        Assert.NotNull(await Second.TryAcquireAsync(Key));
    }
}
