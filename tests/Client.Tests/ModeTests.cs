using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>Locks that callers of one client share.</summary>
public sealed class ModeTests : LocalTestBase
{
    private static readonly AcquireOptions Reads = new() { Mode = LockMode.Shared };
    private static readonly AcquireOptions Takes = new() { Limit = 2 };

    [Fact]
    public async Task Readers_OfOneClient_HoldTogether_AndItsWriterWaits()
    {
        var first = await First.AcquireAsync("k", Reads);
        var second = await First.AcquireAsync("k", Reads);
        var writer = First.AcquireAsync("k").AsTask();
        Assert.Equal(first.Token, second.Token);

        await first.DisposeAsync();
        Assert.False(writer.IsCompleted);
        await second.DisposeAsync();

        await using var written = await writer.Soon();
        Assert.Equal((LockMode.Exclusive, LockMode.Shared), (written.Mode, first.Mode));
    }

    [Fact]
    public async Task Upgrade_HasAHigherToken_AndKeepsOthersOut()
    {
        await using var reader = await First.AcquireAsync("k", Reads);
        await using var raises = await Second.AcquireAsync("k", new() { Mode = LockMode.Upgradeable });
        var before = raises.Token;
        Assert.False(await raises.TryUpgradeAsync(TimeSpan.Zero));
        var upgrade = raises.TryUpgradeAsync(TimeSpan.FromMinutes(1)).AsTask();
        Assert.Null(await First.TryAcquireAsync("k", Reads));

        await reader.DisposeAsync();

        Assert.True(await upgrade.Soon());
        Assert.True(raises.Token > before);
        Assert.Equal(LockMode.Exclusive, raises.Mode);
        Assert.Null(await First.TryAcquireAsync("k", Reads));
        await raises.DisposeAsync();
        Assert.NotNull(await First.TryAcquireAsync("k"));
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await (await First.AcquireAsync("j", Reads))
            .TryUpgradeAsync());
    }

    [Fact]
    public async Task Limit_MakesASemaphore()
    {
        await using var first = await First.AcquireAsync("k", Takes);
        await using var second = await Second.AcquireAsync("k", Takes);

        Assert.Null(await First.TryAcquireAsync("k", Takes));
        var error = await Assert.ThrowsAsync<LockRejectedException>(
            async () => await First.AcquireAsync("k", Takes with { Limit = 3 }));
        Assert.Equal("limit", error.Violation?.Field);
        Assert.Equal(LockMode.Semaphore, first.Mode);
    }

    [Fact]
    public async Task Limit_BelowOne_IsRefused()
    {
        // A semaphore was meant, so the lock must not be taken as another one.
        var error = await Assert.ThrowsAsync<LockRejectedException>(
            async () => await First.AcquireAsync("k", Takes with { Limit = -1 }));

        Assert.Contains("Limit is -1", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reader_WhoseServiceForgetsIt_IsTold()
    {
        await using var reader = await First.AcquireAsync("k", Reads);
        await Service.RevokeAsync("k");

        Clock.Advance(10);

        Assert.True(reader.LostToken.IsCancellationRequested);
    }
}
