using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>How a resumed handle renews a lock that was saved with MaxHold or with manual renewal.</summary>
public sealed class SavedRenewalTests : LocalTestBase
{
    [Theory]
    [InlineData(Renewal.Auto)]
    [InlineData(Renewal.Manual)]
    public async Task Resume_ByTheNextActivations_KeepsMaxHoldAndManualRenewal(Renewal renewal)
    {
        var saved = await SaveInGrainAsync(renewal);
        var second = InGrain("ann");
        saved = await (await Second.TryResumeAsync(saved, second))!.SaveAsync();
        second.Activation!.End("migrated");

        Assert.False(await IsRenewedAsync(saved, InGrain("ann")));
    }

    [Theory]
    [InlineData(Renewal.Auto)]
    [InlineData(Renewal.Manual)]
    public async Task Resume_WithOptionsOfItsOwn_OverridesTheSavedOnes(Renewal renewal) => Assert.True(
        await IsRenewedAsync(
            await SaveInGrainAsync(renewal),
            InGrain("ann") with { Renewal = Renewal.Auto, MaxHold = Timeout.InfiniteTimeSpan }));

    [Theory]
    [InlineData(Renewal.Auto)]
    [InlineData(Renewal.Manual)]
    public async Task Resume_WithTheSavedOptions_KeepsThemForAnyCaller(Renewal renewal)
    {
        var saved = await SaveInGrainAsync(renewal);

        Assert.False(await IsRenewedAsync(saved, AcquireOptions.From(saved)));
    }

    /// <summary>A program of release 0.6 passes on a lock that only its receiver renews.</summary>
    [Fact]
    public async Task Resume_ByAnotherGrain_RenewsAsInRelease06() =>
        Assert.True(await IsRenewedAsync(await SaveInGrainAsync(Renewal.Manual), InGrain("bob")));

    [Fact]
    public async Task Resume_OfADetachedLock_RenewsAsInRelease06()
    {
        var handle = await First.AcquireAsync(Some.Key, InGrain("ann") with { Renewal = Renewal.Manual });

        Assert.True(await IsRenewedAsync(await handle.DetachAsync(), InGrain("ann")));
    }

    private static AcquireOptions InGrain(string name) => new() { Activation = new GrainLockOwner(name) };

    private async Task<SavedLock> SaveInGrainAsync(Renewal renewal)
    {
        var options = InGrain("ann") with
        {
            Renewal = renewal,
            MaxHold = renewal == Renewal.Auto ? TimeSpan.FromSeconds(6) : null,
        };
        var saved = await (await First.AcquireAsync(Some.Key, options)).SaveAsync();
        options.Activation!.End("migrated");
        return saved;
    }

    private async Task<bool> IsRenewedAsync(SavedLock saved, AcquireOptions options)
    {
        await using var handle = await Second.TryResumeAsync(saved, options);
        Clock.Advance(saved.Ttl);
        return handle!.IsHeld;
    }
}
