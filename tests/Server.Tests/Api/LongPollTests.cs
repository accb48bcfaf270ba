using System.Net;
using System.Text.Json;
using LockActors.Actors;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using LockActors.Wire;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Tests;

/// <summary>Requests that wait for a lock are held open, and leave nothing behind when their client goes away. Time
/// passes only where a test says so.</summary>
public sealed class LongPollTests : IDisposable
{
    private static readonly LockKey Key = "nightly";

    private readonly SimClock _clock = new();
    private readonly LocalLockService _service;

    public LongPollTests() => _service = new LocalLockService(time: _clock);

    public void Dispose() => _service.Dispose();

    [Fact]
    public async Task Waiter_WhenTheHolderReleases_IsAnswered()
    {
        await using var server = await StartAsync();
        var holder = await TakeAsync(server);
        var waiting = AcquireAsync(server, "{\"waitMs\":60000}");
        await WaitersAsync(server, 1);

        await server.Service.ReleaseAsync(Key, holder.LeaseId);

        var (status, answer) = await waiting;
        Assert.Equal((HttpStatusCode.OK, "granted", true), (status, answer.Status, answer.Confirmed));
        Assert.True(answer.Token > holder.Token.Value);
        Assert.Equal(30_000, answer.ValidMs);
    }

    [Fact]
    public async Task Waiter_ThatConfirmsByItself_IsGrantedForTheConfirmWindow()
    {
        await using var server = await StartAsync();
        var holder = await TakeAsync(server);
        var waiting = AcquireAsync(server, "{\"waitMs\":60000,\"confirm\":true}");
        await WaitersAsync(server, 1);
        await server.Service.ReleaseAsync(Key, holder.LeaseId);
        var (_, granted) = await waiting;
        Assert.Equal(false, granted.Confirmed);
        Assert.Equal(2_000, granted.ValidMs);

        using var response = await server.SendAsync(
            HttpMethod.Post, "/v1/locks/nightly/confirm", $"{{\"leaseId\":\"{granted.LeaseId}\"}}");

        var confirmed = JsonSerializer.Deserialize(
            await response.Content.ReadAsStringAsync(), WireJson.Default.RenewAnswer)!;
        Assert.Equal((HttpStatusCode.OK, "renewed"), (response.StatusCode, confirmed.Status));
        Assert.Equal(30_000, confirmed.ValidMs);
    }

    [Fact]
    public async Task Waiter_AfterItsHold_IsQueuedAndKeepsItsPlace()
    {
        await using var server = await StartAsync();
        var holder = await TakeAsync(server);
        var id = RequestId.New();

        var held = AcquireAsync(server, $"{{\"waitMs\":60000,\"holdMs\":1000,\"requestId\":\"{id.Reveal()}\"}}");
        await WaitersAsync(server, 1);

        _clock.Advance(1);

        var (status, queued) = await held;
        Assert.Equal((HttpStatusCode.Accepted, "queued", 1), (status, queued.Status, queued.Position));
        Assert.Equal(id.Reveal(), queued.RequestId);
        var (_, busy) = await AcquireAsync(server, "{}");
        Assert.Equal(("busy", 2), (busy.Status, busy.Position));
        var resumed = AcquireAsync(server, $"{{\"waitMs\":60000,\"requestId\":\"{id.Reveal()}\"}}");
        await Poll.UntilAsync(
            async () => (await server.Service.GetAsync(Key)).Waiters is [{ Connected: true }],
            "the waiter to be back", RunningServer.Patience);
        await server.Service.ReleaseAsync(Key, holder.LeaseId);
        Assert.Equal("granted", (await resumed).Answer.Status);
    }

    [Fact]
    public async Task Waiter_OfALongWait_IsHeldNoLongerThanTheServerAllows()
    {
        var most = TimeSpan.FromSeconds(5);
        await using var server = await StartAsync(options => options.MaxHold = most);
        await TakeAsync(server);
        var waiting = AcquireAsync(server, "{\"waitMs\":60000,\"holdMs\":60000}");
        await WaitersAsync(server, 1);

        _clock.Advance(most - TimeSpan.FromMilliseconds(1));
        Assert.True((await server.Service.GetAsync(Key)).Waiters is [{ Connected: true }]);
        _clock.Advance(TimeSpan.FromMilliseconds(1));

        Assert.Equal(HttpStatusCode.Accepted, (await waiting).Status);
    }

    /// <summary>They cut off a request that is answered by nothing for a minute.</summary>
    [Fact]
    public void Waiter_ByDefault_IsHeldForLessThanProxiesAllow()
    {
        var ofProxies = TimeSpan.FromMinutes(1);

        Assert.InRange(new HttpSettings().MaxHold, TimeSpan.Zero, ofProxies - TimeSpan.FromSeconds(5));
        Assert.Equal(new HttpSettings().MaxHold, new LockServerOptions().MaxHold);
    }

    [Fact]
    public async Task Waiter_WhenItsWaitEnds_TimesOut()
    {
        await using var server = await StartAsync();
        await TakeAsync(server);

        var waiting = AcquireAsync(server, "{\"waitMs\":20}");
        await WaitersAsync(server, 1);

        _clock.Advance(.02);

        var (status, answer) = await waiting;
        Assert.Equal((HttpStatusCode.RequestTimeout, "timedOut"), (status, answer.Status));
        Assert.Equal(0, (await server.Service.GetAsync(Key)).WaiterCount);
    }

    [Fact]
    public async Task Waiter_WhenTheServerStops_IsToldThatItIsQueued()
    {
        await using var server = await StartAsync();
        await TakeAsync(server);
        var waiting = AcquireAsync(server, "{\"waitMs\":60000}");
        await WaitersAsync(server, 1);

        await server.StopAsync().WaitAsync(RunningServer.Patience);

        Assert.Equal((HttpStatusCode.Accepted, 1), ((await waiting).Status, (await waiting).Answer.Position));
        Assert.Equal(1, (await server.Service.GetAsync(Key)).WaiterCount);
    }

    /// <summary>It would ask once more after its client was granted the lock by another server and released
    /// it.</summary>
    [Fact]
    public async Task Waiter_WhenTheServerStops_IsNotAskedForAnyMore()
    {
        CancellationToken held = default;
        var service = Interposed.Before(_service, (method, arguments) =>
        {
            if (method == nameof(ILockService.AcquireAsync) && !held.CanBeCanceled)
            {
                held = (CancellationToken)arguments[2]!;
            }

            return null;
        });
        await using var server = await RunningServer.StartAsync(
            service, services: services => services.AddSingleton<TimeProvider>(_clock));
        await _service.AcquireAsync(Key, new LockRequest { Id = RequestId.New() });
        var waiting = AcquireAsync(server, "{\"waitMs\":60000}");
        await WaitersAsync(server, 1);

        await server.StopAsync().WaitAsync(RunningServer.Patience);

        Assert.Equal(HttpStatusCode.Accepted, (await waiting).Status);
        Assert.True(held.IsCancellationRequested);
    }

    [Fact]
    public async Task SameRequestId_Again_GetsTheSameGrant()
    {
        await using var server = await StartAsync();
        var body = $"{{\"requestId\":\"{RequestId.New().Reveal()}\"}}";
        var (_, first) = await AcquireAsync(server, body);

        var (_, again) = await AcquireAsync(server, body);

        Assert.Equal((first.LeaseId, first.Token), (again.LeaseId, again.Token));
    }

    [Fact]
    public async Task SameRequestId_AfterItsRelease_HasEnded()
    {
        await using var server = await StartAsync();
        var body = $"{{\"requestId\":\"{RequestId.New().Reveal()}\"}}";
        var (_, first) = await AcquireAsync(server, body);
        using var released = await server.SendAsync(
            HttpMethod.Post, "/v1/locks/nightly/release", $"{{\"leaseId\":\"{first.LeaseId}\"}}");
        Assert.Equal(
            "{\"status\":\"released\",\"holdsLeft\":0}", await released.Content.ReadAsStringAsync());

        var (status, again) = await AcquireAsync(server, body);

        Assert.Equal((HttpStatusCode.Conflict, "ended", "released"), (status, again.Status, again.Reason));
    }

    private Task<RunningServer> StartAsync(Action<LockServerOptions>? configure = null) => RunningServer.StartAsync(
        _service, configure: configure, services: services => services.AddSingleton<TimeProvider>(_clock));

    private static async Task<LockGrant> TakeAsync(RunningServer server) =>
        (await server.Service.AcquireAsync(Key, new LockRequest { Id = RequestId.New() })).Grant!;

    private static Task WaitersAsync(RunningServer server, int count) => Poll.UntilAsync(
        async () => (await server.Service.GetAsync(Key)).WaiterCount == count,
        $"{count} waiters", RunningServer.Patience);

    private static async Task<(HttpStatusCode Status, AcquireAnswer Answer)> AcquireAsync(
        RunningServer server, string body, CancellationToken cancellationToken = default)
    {
        using var response = await server.SendAsync(
            HttpMethod.Post, $"/v1/locks/{Key}/acquire", body, cancellationToken: cancellationToken);
        var text = await response.Content.ReadAsStringAsync(cancellationToken);
        return (response.StatusCode, JsonSerializer.Deserialize(text, WireJson.Default.AcquireAnswer)!);
    }
}
