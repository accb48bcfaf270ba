using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests;

/// <summary>What a client sends for a lock that is kept for <see cref="AcquireOptions.MinHold"/>.</summary>
public sealed class MinHoldCallsTests : HandleTestBase
{
    private static readonly AcquireOptions Minute = new() { MinHold = TimeSpan.FromMinutes(1) };

    [Fact]
    public async Task Release_BeforeMinHoldIsOver_IsSentOnceThen()
    {
        await Take(Minute).DisposeAsync();
        Clock.Advance(120);

        Assert.Equal(TimeSpan.FromMinutes(1), Assert.Single(Service.Acquires).Ttl);
        Assert.Equal([60], SecondsOf(Service.Releases));
        Assert.Empty(Service.Renewals);
        Assert.Equal(0, Clock.ArmedTimers);
    }

    /// <summary>The times are in seconds.</summary>
    [Theory]
    [InlineData(LockMode.Shared, 0, 60, 59.95, 60, 0)]
    [InlineData(LockMode.Shared, 0, 60, 59.94, 60, 1)]
    [InlineData(LockMode.Shared, 0, 60, 45, 50, 2)]
    [InlineData(LockMode.Shared, 10, 60, 45, 60, 1)]
    [InlineData(LockMode.Exclusive, 0, 30, 30, 60, 1)]
    [InlineData(LockMode.Exclusive, 10, 60, 50, 60, 0)]
    public void Holder_WhoseGrantIsShorterThanMinHold_RenewsAtMostTwice(
        LockMode mode, int waited, int ttl, double validFor, int renewedFor, int renewals)
    {
        Service.OnAcquire = (request, _) =>
        {
            Clock.Advance(waited);
            var grant = Service.Granted(request with { Ttl = TimeSpan.FromSeconds(ttl) }).Grant!;
            return new(new AcquireReply(LockOutcome.Granted, grant with { ValidFor = TimeSpan.FromSeconds(validFor) }));
        };
        Service.OnRenew = _ => new(Service.Renewed(TimeSpan.FromSeconds(renewedFor)));

        Take(Minute with { Mode = mode, ReentrancyScope = ReentrancyScope.New() });

        Assert.Equal(renewals, Service.Renewals.Count);
    }

    [Fact]
    public async Task Release_InAScope_ExtendsAndAnnouncesTogetherAndWaitsForBoth()
    {
        var renewed = new TaskCompletionSource<RenewReply>();
        var noted = new TaskCompletionSource<LetExpireOutcome>();
        Service.OnRenew = _ => new(renewed.Task);
        Service.OnLetExpire = () => new(noted.Task);

        var release = Take(Minute with { ReentrancyScope = ReentrancyScope.New() }).ReleaseAsync().AsTask();

        Assert.Equal((1, 1), (Service.Renewals.Count, Service.LetExpires.Count));
        renewed.SetResult(Service.Renewed(TimeSpan.FromMinutes(1)));
        Assert.False(release.IsCompleted);
        noted.SetResult(LetExpireOutcome.Noted);
        Assert.True(await release.Soon());
    }

    [Theory]
    [InlineData(0.0004, 1)]
    [InlineData(0.03, 30)]
    [InlineData(0.5, 1011)]
    public void FirstHold_WhoseValidityLacksOnlyTheTimeOfItsCall_IsNotRenewed(double call, int lackingMilliseconds)
    {
        Service.OnAcquire = (request, _) =>
        {
            var validFor = request.Ttl - TimeSpan.FromMilliseconds(lackingMilliseconds);
            var grant = Service.Granted(request).Grant! with { ValidFor = validFor };
            Clock.Advance(call);
            return new(new AcquireReply(LockOutcome.Granted, grant));
        };

        Take(Minute with { ReentrancyScope = ReentrancyScope.New() });

        Assert.Empty(Service.Renewals);
    }

    [Fact]
    public async Task Reentry_WhoseLeaseCannotBeExtendedToItsMinHold_IsReleasedAndFails()
    {
        Service.OnAcquire = (request, _) => new(Service.Granted(request with { Ttl = TimeSpan.FromSeconds(5) }));
        Service.OnRenew = static _ => new(new RenewReply(RenewOutcome.Unavailable));

        var inScope = Minute with { ReentrancyScope = ReentrancyScope.New() };
        var acquire = Client.TryAcquireAsync(Some.Key, inScope).AsTask();
        await Poll.UntilAsync(
            () =>
            {
                Clock.Advance(0.5);
                return acquire.IsCompleted;
            },
            "the acquire",
            TimeSpan.FromMinutes(1));

        await Assert.ThrowsAsync<LockUnavailableException>(() => acquire);
        Assert.Equal(Assert.Single(Service.Acquires).Id, Assert.Single(Service.ReleasedHolds));
    }

    [Fact]
    public async Task Release_WhoseNoticeFails_RetriesForAWhileWithoutAWarning()
    {
        var log = new LogLines(LogLevel.Warning);
        using var client = new LockClient(Service, time: Clock, log: new Logger<LockClient>(log));
        Service.OnLetExpire = () => Service.LetExpires.Count == 1
            ? throw new IOException("The connection broke.")
            : new(LetExpireOutcome.Unavailable);
        var handle = await client.AcquireAsync(Some.Key, new() { MinHold = TimeSpan.FromDays(1) });

        var release = handle.ReleaseAsync().AsTask();
        await Poll.UntilAsync(
            () =>
            {
                Clock.Advance(0.5);
                return release.IsCompleted;
            },
            "the release",
            TimeSpan.FromMinutes(1));

        Assert.True(await release);
        Assert.True(Service.LetExpires.Count > 1);
        Assert.Empty(Service.Releases);
        Assert.Empty(log.All);
    }

    [Fact]
    public async Task Release_WhoseServiceIsDisposedOf_DoesNotRetryTheNotice()
    {
        Service.OnLetExpire = static () => throw new ObjectDisposedException("service");

        Assert.True(await Take(Minute).ReleaseAsync().Soon());

        Assert.Single(Service.LetExpires);
    }

    [Fact]
    public async Task Release_OfALockThatWasLostWithinMinHold_DoesNotAnnounceAPlannedEnd()
    {
        var handle = Take(Minute with { Renewal = Renewal.Manual });
        Clock.Advance(59.9);

        Assert.False(await handle.ReleaseAsync());

        Assert.Empty(Service.LetExpires);
    }

    [Fact]
    public async Task Release_AfterDispose_IsLeftToTheLease()
    {
        var handle = Take(Minute);
        Client.Dispose();

        Assert.True(await handle.ReleaseAsync());
        Clock.Advance(120);

        Assert.Empty(Service.Releases);
    }
}
