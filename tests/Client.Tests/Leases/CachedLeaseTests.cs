using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace LockActors.Client.Tests;

/// <summary>A lease stays in its client when the last holder is done.</summary>
public class CachedLeaseTests : HandleTestBase
{
    private static readonly AcquireOptions Keeping = new()
    {
        KeepIdle = TimeSpan.FromSeconds(1),
        Wait = TimeSpan.FromMinutes(10),
    };

    private bool _othersWait;

    public CachedLeaseTests()
    {
        Service.OnAcquire = (request, _) =>
        {
            var reply = Service.Granted(request with { TokenBlock = 1000, Ttl = TimeSpan.FromSeconds(5) });
            return new(reply with { Grant = reply.Grant! with { MayKeep = request.Keeper is not null } });
        };
        Service.OnRenew = ttl => new(Service.Renewed(ttl) with { MayKeep = !_othersWait });
    }

    [Fact]
    public async Task Acquire_WithinTheTime_SendsNothingAndGetsTheNextToken()
    {
        var first = Take(Keeping);
        await first.ReleaseAsync();
        Clock.Advance(0.9);
        var second = Take(Keeping);

        Assert.Equal(first.Token.Value + 1, second.Token.Value);
        Assert.Equal((false, true), (first.IsHeld, second.IsHeld));
        Assert.Empty(Service.Releases);
        Assert.Single(Service.Acquires);
    }

    [Fact]
    public async Task Lease_ThatIsNotTakenAgain_GoesBackWhenItsTimeIsOver()
    {
        await Take(Keeping).ReleaseAsync();
        Clock.Advance(0.9);
        await Take(Keeping).ReleaseAsync();
        Clock.Advance(0.9);
        Assert.Empty(Service.Releases);

        Clock.Advance(0.2);
        Assert.Equal([1.9], SecondsOf(Service.Releases));
        Take(Keeping);
        Assert.Equal(2, Service.Acquires.Count);
    }

    [Theory]
    [InlineData(LossPolicy.Continue, LossPolicy.Cancel)]
    [InlineData(LossPolicy.Cancel, LossPolicy.Continue)]
    public async Task LaterHolder_OfACachedLease_HasItsOwnLossPolicy(LossPolicy first, LossPolicy later)
    {
        await Take(Keeping with { LossPolicy = first }).ReleaseAsync();
        var handle = Take(Keeping with { LossPolicy = later });
        var lost = handle.LostToken;
        Service.OnRenew = _ => new(new RenewReply(RenewOutcome.Unavailable));

        Clock.Advance(60);

        Assert.Single(Service.Acquires);
        Assert.False(handle.IsHeld);
        Assert.Equal(later == LossPolicy.Cancel, lost.IsCancellationRequested);
    }

    [Fact]
    public async Task Lease_InConstantUse_GoesBackAfterTenSeconds()
    {
        for (var use = 0; use < 125; use++)
        {
            var handle = await Client.AcquireAsync(Some.Key, Keeping);
            Clock.Advance(0.05);
            await handle.ReleaseAsync();
            Clock.Advance(0.05);
        }

        Assert.Equal([10], SecondsOf(Service.Releases));
        Assert.Equal(2, Service.Acquires.Count);
    }

    [Fact]
    public async Task Recall_OfAnIdleLease_SendsItBackAtOnce()
    {
        await Take(Keeping).ReleaseAsync();
        Recall();
        Assert.Single(Service.Releases);
        Recall();
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Recall_OfALeaseInUse_SendsItBackAfterTheCallersWhoWaited()
    {
        var handle = Take(Keeping);
        var before = Client.AcquireAsync(Some.Key, Keeping).AsTask();
        Recall();
        var after = Client.AcquireAsync(Some.Key, Keeping).AsTask();
        await handle.ReleaseAsync();
        Assert.Empty(Service.Releases);

        await (await before.Soon()).ReleaseAsync();
        Assert.Single(Service.Releases);
        await after.Soon();
        Assert.Equal(2, Service.Acquires.Count);
    }

    [Fact]
    public async Task Recall_ThatOvertakesItsGrant_IsHeard()
    {
        Service.OnAcquire = (request, _) =>
        {
            request.Keeper!.Recall(Some.Lease(1));
            var reply = Service.Granted(request with { TokenBlock = 100 });
            return new(reply with { Grant = reply.Grant! with { MayKeep = true } });
        };
        await Take(Keeping).ReleaseAsync();
        Assert.Single(Service.Releases);
    }

    /// <summary>The lease is idle at its renewal, because a renewal for the full TTL would end caching anyway.
    /// </summary>
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task Renewal_WhileOthersWait_CountsAsARecall(bool othersWait, int releases)
    {
        var handle = Take(Keeping);
        Clock.Advance(1.2);
        await handle.ReleaseAsync();
        _othersWait = othersWait;

        Clock.Advance(0.6);

        Assert.Single(Service.Renewals);
        Assert.Equal(releases, Service.Releases.Count);
    }

    [Fact]
    public void Holder_WhoStays_RenewsForTheFullTime()
    {
        var asked = new List<double>();
        Service.OnRenew = ttl =>
        {
            asked.Add(ttl.TotalSeconds);
            return new(Service.Renewed(ttl) with { MayKeep = true });
        };
        Take(Keeping);
        Clock.Advance(4);
        Assert.Equal([30], asked);
    }

    [Fact]
    public async Task Holder_AmongMany_RenewsForAMoment()
    {
        var asked = new List<double>();
        Service.OnRenew = ttl =>
        {
            asked.Add(ttl.TotalSeconds);
            return new(Service.Renewed(ttl) with { MayKeep = true });
        };
        await Take(Keeping).ReleaseAsync();
        Clock.Advance(0.9);
        Take(Keeping);
        Clock.Advance(1);
        Assert.Equal([5], asked);
    }

    /// <summary>Should this process die, the lock would stay taken without any use.</summary>
    [Fact]
    public async Task Lease_WithoutAHolder_IsRenewedForAMoment()
    {
        var asked = new List<double>();
        Service.OnRenew = ttl =>
        {
            asked.Add(ttl.TotalSeconds);
            return new(Service.Renewed(ttl) with { MayKeep = true });
        };
        var handle = Take(Keeping with { KeepIdle = TimeSpan.FromSeconds(9) });
        Clock.Advance(0.9);
        await handle.ReleaseAsync();
        Clock.Advance(9);
        Assert.NotEmpty(asked);
        Assert.All(asked, static ttl => Assert.Equal(5, ttl));
        Assert.Equal([9.9], SecondsOf(Service.Releases));
    }

    /// <summary>It would keep its thread from all other work, renewals among it.</summary>
    [Fact]
    public async Task Loop_OverAKeptLease_LetsOtherWorkThroughNowAndThen()
    {
        var atOnce = 0;
        const int Uses = 2000;

        // An idle thread can complete a queued acquire before its caller looks, but not without entering its context.
        var entries = 0;
        _ = new AsyncLocal<bool>(change => Interlocked.Add(ref entries, change.CurrentValue ? 1 : 0)) { Value = true };
        for (var i = 0; i < Uses; i++)
        {
            var before = Volatile.Read(ref entries);
            var handle = await Client.AcquireAsync(Some.Key, Keeping).AsTask().Soon();
            atOnce += Volatile.Read(ref entries) == before ? 1 : 0;
            await handle.ReleaseAsync();
        }

        Assert.InRange(atOnce, Uses * 9 / 10, Uses - 1);
    }

    [Fact]
    public async Task Lease_ThatWasRenewedForLong_IsNotKept()
    {
        var handle = Take(Keeping);
        Clock.Advance(4);
        await handle.ReleaseAsync();
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Acquire_AfterTheProcessStoodStill_AsksTheService()
    {
        await Take(Keeping).ReleaseAsync();
        Clock.Pause(TimeSpan.FromSeconds(3));
        Take(Keeping);
        Assert.Equal(2, Service.Acquires.Count);
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Try_TakesAKeptLease()
    {
        var trying = new AcquireOptions { KeepIdle = TimeSpan.FromSeconds(1) };
        await (await Client.TryAcquireAsync(Some.Key, trying))!.ReleaseAsync();
        var second = await Client.TryAcquireAsync(Some.Key, trying);
        Assert.Equal(2, second!.Token.Value);
        Assert.Null(await Client.TryAcquireAsync(Some.Key, trying));
        Assert.Single(Service.Acquires);
    }

    [Fact]
    public async Task Dispose_GivesBackWhatIsIdle()
    {
        await Take(Keeping).ReleaseAsync();
        await Client.DisposeAsync();
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Dispose_ThatIsSynchronous_GivesBackWhatIsIdle()
    {
        await Take(Keeping).ReleaseAsync();
        Client.Dispose();
        await Poll.UntilAsync(() => Service.Releases.Count == 1, "the release", TimeSpan.FromMinutes(1));
    }

    /// <summary>The connections of an application may end before its container disposes of the client.</summary>
    [Fact]
    public async Task Application_ThatStops_GivesBackWhatIsIdle_AndKeepsNothingMore()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<TimeProvider>(Clock).AddSingleton<ILockService>(Service);
        builder.Services.AddLockClient();
        using var host = builder.Build();
        var client = host.Services.GetRequiredService<ILockClient>();
        await (await client.AcquireAsync(Some.Key, Keeping)).ReleaseAsync();

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        Assert.Single(Service.Releases);
        await (await client.AcquireAsync(Some.Key, Keeping)).ReleaseAsync();
        Assert.Equal(2, Service.Releases.Count);
    }

    [Fact]
    public async Task Release_WithoutTheOption_GoesToTheService()
    {
        await Take(new AcquireOptions()).ReleaseAsync();
        Assert.Null(Assert.Single(Service.Acquires).Keeper);
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task KeepIdle_OutOfRange_IsNamed()
    {
        var error = await Assert.ThrowsAsync<LockRejectedException>(async () =>
            await Client.AcquireAsync(Some.Key, new AcquireOptions { KeepIdle = TimeSpan.FromSeconds(11) }));
        Assert.Contains("KeepIdle is 11s; it must be 0s to 10s", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(300)]
    [InlineData(1_400)]
    public async Task IdleLease_AfterEachRelease_GoesBackExactlyAfterKeepIdle(int milliseconds)
    {
        var (idle, moment) = (TimeSpan.FromMilliseconds(milliseconds), TimeSpan.FromMilliseconds(1));
        for (var use = 0; use < 2; use++)
        {
            await (await Client.AcquireAsync(Some.Key, Keeping with { KeepIdle = idle })).ReleaseAsync();
            Clock.Advance(idle - moment);
            Assert.Empty(Service.Releases);
        }

        Clock.Advance(moment);

        Assert.Single(Service.Releases);
    }

    [Theory]
    [InlineData(199, 0)]
    [InlineData(200, 1)]
    public async Task RecalledLease_IsHandedOff_OnlyWithinLocalHandoffTimeOfTheRecall(int milliseconds, int releases)
    {
        using var client = new LockClient(Service, new() { LocalHandoffTime = TimeSpan.FromMilliseconds(200) }, Clock);
        var handle = await client.AcquireAsync(Some.Key, Keeping);
        Clock.Advance(0.5);
        var next = client.AcquireAsync(Some.Key, Keeping).AsTask();
        Recall();
        Clock.Advance(TimeSpan.FromMilliseconds(milliseconds));

        await handle.ReleaseAsync();

        await using var successor = await next.Soon();
        Assert.Equal(releases, Service.Releases.Count);
    }

    [Theory]
    [InlineData(9_999, 0)]
    [InlineData(10_000, 1)]
    public async Task Lease_AfterEachGrant_IsCachedOnlyByAReleaseWithinTenSeconds(int milliseconds, int releases)
    {
        for (var round = 0; round < 2; round++)
        {
            var releaseAt = Clock.Now + TimeSpan.FromMilliseconds(milliseconds);
            for (var use = 0; use < 99; use++)
            {
                await (await Client.AcquireAsync(Some.Key, Keeping)).ReleaseAsync();
                Clock.Advance(TimeSpan.FromMilliseconds(100));
            }

            var last = await Client.AcquireAsync(Some.Key, Keeping);
            Clock.Advance(releaseAt - Clock.Now);
            await last.ReleaseAsync();

            Assert.Equal(round + releases, Service.Releases.Count);
            Clock.Advance(TimeSpan.FromMilliseconds(1));
            Assert.Equal(round + 1, Service.Releases.Count);
        }
    }

    [Theory]
    [InlineData(900, 900)]
    [InlineData(1_100, 1_000)]
    public async Task IdleLease_InASharedStore_GoesBackAfterKeepIdleOrASecond(int keepIdle, int milliseconds)
    {
        var store = Interposed.BeforeAny<IStoreBackedLockService>(null!, static (_, _) => TimeSpan.FromMinutes(10));
        var service = Interposed.Before(
            Service, (_, arguments) => arguments is [Type type] && type.IsInstanceOfType(store) ? store : null);
        using var client = new LockClient(service, time: Clock);
        var options = Keeping with { KeepIdle = TimeSpan.FromMilliseconds(keepIdle) };
        for (var use = 0; use < 2; use++)
        {
            await (await client.AcquireAsync(Some.Key, options)).ReleaseAsync();
            Clock.Advance(TimeSpan.FromMilliseconds(milliseconds - 1));
            Assert.Empty(Service.Releases);
        }

        Clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Single(Service.Releases);
    }

    private void Recall() => Service.Acquires[^1].Keeper!.Recall(Some.Lease(1));
}
