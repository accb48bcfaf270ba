using System.Text.Json;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests;

/// <summary>Locks that one handle saves and another resumes.</summary>
public sealed class SavedLockTests : LocalTestBase
{
    private static readonly LockKey Key = Some.Key;

    [Fact]
    public async Task Save_LeavesTheHandleRenewingAndReleasing()
    {
        var handle = await First.AcquireAsync(Key);
        var saved = await handle.SaveAsync();

        Clock.Advance(100);

        Assert.True(await handle.ReleaseAsync());
        Assert.Null(await Second.TryResumeAsync(saved));
    }

    [Theory]
    [InlineData(29, true)]
    [InlineData(31, false)]
    public async Task Detach_KeepsTheLockForAWholeTtlAndNoLonger(int seconds, bool isHeld)
    {
        var handle = await First.AcquireAsync(Key);
        Clock.Advance(9);
        var saved = await handle.DetachAsync();
        await handle.DisposeAsync();

        Clock.Advance(seconds);

        Assert.False(handle.IsHeld);
        Assert.Equal(isHeld, await Second.TryResumeAsync(saved) is not null);
    }

    [Fact]
    public async Task Resume_RenewsWithTheSavedTtlUnlessTheCallSetsOne()
    {
        var ttl = TimeSpan.FromSeconds(90);
        var saved = await (await First.AcquireAsync(Key, new() { Ttl = ttl })).DetachAsync();

        var same = await Second.TryResumeAsync(saved);
        Clock.Advance(200);
        Assert.Equal(saved, await same!.DetachAsync());

        var longer = await First.TryResumeAsync(saved, new() { Ttl = 2 * ttl });
        Assert.Equal(2 * ttl, (await longer!.SaveAsync()).Ttl);
    }

    [Fact]
    public async Task Resume_AfterARevoke_ReturnsNull()
    {
        var saved = await (await First.AcquireAsync(Key)).DetachAsync();
        await Service.RevokeAsync(Key);
        await using var next = await Second.AcquireAsync(Key);

        Assert.Null(await First.TryResumeAsync(saved));
    }

    [Fact]
    public async Task Resume_Twice_GivesTwoHandlesOfWhichTheFirstToBeDisposedOfReleases()
    {
        var warnings = new LogLines(LogLevel.Warning);
        using var third = new LockClient(Service, time: Clock, log: new Logger<LockClient>(warnings));
        var saved = await (await First.AcquireAsync(Key)).DetachAsync();
        var one = await Second.TryResumeAsync(saved);
        var other = await third.TryResumeAsync(saved);
        var lost = other!.LostToken;

        await one!.DisposeAsync();
        await using var next = await First.TryAcquireAsync(Key);
        Clock.Advance(10);
        await other.DisposeAsync();

        Assert.True(lost.IsCancellationRequested);
        Assert.True(await next!.ReleaseAsync());
        Assert.Empty(warnings.All);
    }

    [Fact]
    public async Task Dispose_OfASavedHandleThatExpired_LeavesTheLockToTheResumedHandle()
    {
        var stale = await First.AcquireAsync(Key, new() { Renewal = Renewal.Manual });
        var resumed = await Second.TryResumeAsync(await stale.SaveAsync());
        Clock.Advance(40);

        await stale.DisposeAsync();

        Assert.Null(await First.TryAcquireAsync(Key));
        Assert.True(await resumed!.ReleaseAsync());
    }

    [Fact]
    public async Task Save_OfALeaseThatCouldBeHandedOff_GivesTheNextLocalWaiterAnotherLease()
    {
        var first = await First.AcquireAsync(Key);
        var second = First.AcquireAsync(Key).AsTask();
        var third = First.AcquireAsync(Key).AsTask();
        await first.DisposeAsync();
        var handedOff = await second.Soon();

        var saved = await handedOff.SaveAsync();
        await handedOff.DisposeAsync();

        await using var next = await third.Soon();
        Assert.Equal(first.FencingToken.Value + 1, saved.FencingToken.Value);
        Assert.Null(await Second.TryResumeAsync(saved));
    }

    [Fact]
    public async Task Resume_OfOneHoldOfAScope_ReleasesOnlyThatHold()
    {
        var reentrant = new AcquireOptions { ReentrancyScope = ReentrancyScope.New() };
        var saved = await (await First.AcquireAsync(Key, reentrant)).DetachAsync();
        var inner = await First.AcquireAsync(Key, reentrant);

        var once = await Second.TryResumeAsync(saved);
        var twice = await Second.TryResumeAsync(saved);
        await once!.DisposeAsync();
        await twice!.DisposeAsync();

        Assert.Null(await Second.TryAcquireAsync(Key));
        await inner.DisposeAsync();
        Assert.NotNull(await Second.TryAcquireAsync(Key));
    }

    [Fact]
    public async Task Resume_OfAnUpgradeableLock_CanUpgradeAndSaveItsHigherToken()
    {
        var reading = await (await First.AcquireAsync(Key, new() { Mode = LockMode.Upgradeable })).DetachAsync();
        var handle = await Second.TryResumeAsync(reading);

        Assert.True(await handle!.TryUpgradeAsync());
        var writing = await First.TryResumeAsync(await handle.DetachAsync());

        Assert.Equal(LockMode.Exclusive, writing!.Mode);
        Assert.True(writing.FencingToken > reading.FencingToken);
    }

    [Fact]
    public async Task Save_BeforeMinHoldHasElapsed_IsRefusedAndKeepsTheLock()
    {
        var handle = await First.AcquireAsync(Key, new() { MinHold = TimeSpan.FromSeconds(5) });

        var error = await Assert.ThrowsAsync<InvalidOperationException>(async () => await handle.DetachAsync());
        Clock.Advance(5);

        Assert.Contains("MinHold", error.Message, StringComparison.Ordinal);
        Assert.NotNull(await Second.TryResumeAsync(await handle.DetachAsync()));
    }

    [Fact]
    public async Task Save_AfterTheRelease_Throws()
    {
        var handle = await First.AcquireAsync(Key);
        await handle.DisposeAsync();

        await Assert.ThrowsAsync<LockLostException>(async () => await handle.SaveAsync());
    }

    [Fact]
    public async Task Resume_WhileTheServiceIsUnavailable_RetriesUntilItsWaitIsOver()
    {
        var service = new ScriptedLockService(Clock);
        using var client = new LockClient(service, time: Clock);
        var saved = await (await client.AcquireAsync(Key)).DetachAsync();
        service.OnRenew = static _ => new(new RenewReply(RenewOutcome.Unavailable, Cause: "Redis is down"));

        var error = await Assert.ThrowsAsync<LockUnavailableException>(
            async () => await client.TryResumeAsync(saved, new() { Wait = TimeSpan.Zero }));
        var patient = client.TryResumeAsync(saved).AsTask();
        service.OnRenew = ttl => new(service.Renewed(ttl));
        Clock.Advance(1);

        Assert.Contains("Redis is down", error.Message, StringComparison.Ordinal);
        Assert.True((await patient.Soon())!.IsHeld);
        Assert.Empty(service.Releases);
    }

    [Theory]
    [InlineData("")]
    [InlineData("0123")]
    [InlineData("00112233445566778899aabbccddeeff.x")]
    public async Task Resume_WithADamagedSecret_SaysSo(string secret)
    {
        var saved = await (await First.AcquireAsync(Key)).DetachAsync();

        await Assert.ThrowsAsync<ArgumentException>(
            "saved", async () => await Second.TryResumeAsync(saved with { Secret = secret }));
    }

    /// <summary>A handle with too high a token would make a fenced resource reject all later holders.</summary>
    [Fact]
    public async Task Resume_WithAnotherTokenOrMode_SaysSo()
    {
        var saved = await (await First.AcquireAsync(Key, new() { Mode = LockMode.Shared })).DetachAsync();

        await Assert.ThrowsAsync<ArgumentException>("saved", async () =>
            await Second.TryResumeAsync(saved with { FencingToken = new(saved.FencingToken.Value + 1) }));
        await Assert.ThrowsAsync<ArgumentException>(
            "saved", async () => await Second.TryResumeAsync(saved with { Mode = LockMode.Exclusive }));
    }

    [Fact]
    public async Task Save_AfterDetach_DoesNotReportALoss()
    {
        var handle = await First.AcquireAsync(Key);
        await handle.DetachAsync();

        var error = await Assert.ThrowsAsync<InvalidOperationException>(async () => await handle.SaveAsync());

        Assert.Contains("detached", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SavedLock_SurvivesJsonAndHidesItsSecretFromLogs()
    {
        var saved = await (await First.AcquireAsync(Key, new() { Limit = 2 })).DetachAsync();

        Assert.Equal(saved, JsonSerializer.Deserialize<SavedLock>(JsonSerializer.Serialize(saved)));
        Assert.DoesNotContain(saved.Secret, saved.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(31)]
    [InlineData(3600)]
    public async Task Resume_OfLocksThatExpired_WarnsOnceWithTheRemedy(int seconds)
    {
        var warnings = new LogLines(LogLevel.Warning);
        using var client = new LockClient(Service, time: Clock, log: new Logger<LockClient>(warnings));
        var saved = await (await First.AcquireAsync(Key)).DetachAsync();
        Clock.Advance(seconds);

        Assert.Null(await client.TryResumeAsync(saved));
        Assert.Null(await client.TryResumeAsync(saved));

        Assert.Contains("AcquireOptions.Ttl", Assert.Single(warnings.All), StringComparison.Ordinal);
        Clock.Advance(10);
        await client.TryResumeAsync(saved);
        Assert.Contains("; 1 more", warnings.All.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resume_OfAYoungLockWhoseReleaseIsForgotten_DoesNotWarn()
    {
        var warnings = new LogLines(LogLevel.Warning);
        using var client = new LockClient(Service, time: Clock, log: new Logger<LockClient>(warnings));
        var handle = await First.AcquireAsync(Key);
        var released = await handle.SaveAsync();
        await handle.DisposeAsync();
        await (await First.AcquireAsync(Key)).DisposeAsync();

        Assert.Null(await client.TryResumeAsync(released));
        Assert.Empty(warnings.All);
    }

    [Fact]
    public async Task Resume_OfALockThatWasReleasedOrRevoked_DoesNotWarn()
    {
        var warnings = new LogLines(LogLevel.Warning);
        using var client = new LockClient(Service, time: Clock, log: new Logger<LockClient>(warnings));
        var handle = await First.AcquireAsync(Key);
        var released = await handle.SaveAsync();
        await handle.DisposeAsync();
        var revoked = await (await First.AcquireAsync(Key)).DetachAsync();
        await Service.RevokeAsync(Key);

        Assert.Null(await client.TryResumeAsync(released));
        Assert.Null(await client.TryResumeAsync(revoked));

        Assert.Empty(warnings.All);
    }

    [Fact]
    public async Task Resume_OfALockWithAChosenHolderName_KeepsItUnlessTheCallSetsAnother()
    {
        var saved = await (await First.AcquireAsync(Key, new() { Holder = "order 42" })).DetachAsync();
        for (var pass = 0; pass < 2; pass++)
        {
            saved = await (await Second.TryResumeAsync(saved))!.DetachAsync();
            Assert.Equal("order 42", (await Service.GetAsync(Key)).Holder!.Name);
        }

        await using var renamed = await Second.TryResumeAsync(saved, new() { Holder = "bob" });

        Assert.Equal("bob", (await Service.GetAsync(Key)).Holder!.Name);
    }

    [Fact]
    public async Task Resume_OfAPermit_KeepsItsLimitOrTakesThatOfTheCall()
    {
        var saved = await (await First.AcquireAsync(Key, new() { Limit = 2 })).DetachAsync();

        var known = await Second.TryResumeAsync(saved);
        var ofRelease06 = await Second.TryResumeAsync(saved with { Limit = 0 }, new() { Limit = 2 });

        Assert.Equal((2, 2), ((await known!.SaveAsync()).Limit, (await ofRelease06!.SaveAsync()).Limit));
    }
}
