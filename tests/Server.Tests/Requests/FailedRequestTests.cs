using LockActors.Actors;
using LockActors.Monitoring;
using LockActors.Server.Api;
using LockActors.TestKit;

namespace LockActors.Server.Tests;

/// <summary>Failed requests are counted for what they are, and can be looked up later.</summary>
public sealed class FailedRequestTests
{
    private readonly SimClock _clock = new();

    [Fact]
    public async Task Timeouts_WhileNoStreamWasOpen_AreAllListed()
    {
        using var service = new LocalLockService(time: _clock);
        await ShopIncidents.RunAsync(service, _clock);
        await using var server = await RunningServer.StartAsync(service);

        using var events = await EventReader.OpenAsync(server, "?kinds=timedOut&tail=1000");

        for (var order = 1; order <= 20; order++)
        {
            Assert.Equal($"order/{order}", (await events.NextAsync()).Data.GetProperty("holder").GetString());
        }
    }

    [Fact]
    public void Failures_BeforeManyGrants_AreKeptWithinTheirBound()
    {
        var buffer = new EventBuffer();
        var events = Enumerable.Range(1, 10_000).Select(number => new LockEvent
        {
            Kind = number <= 1_200 ? LockEventKind.TimedOut : LockEventKind.Granted,
            At = _clock.GetUtcNow(),
            Key = "k",
            Holder = "me",
            Source = "here",
            Sequence = number,
        });
        buffer.Add(new([.. events], LockEventPosition.Start.With("here", 10_000), 0, []));
        var frames = new EventFrame[1_001];

        var cursor = buffer.Open(null, tail: 1_200, new("", "", [LockEventKind.TimedOut]));
        buffer.Read(cursor, frames);

        Assert.Equal(Enumerable.Range(201, 1_000), frames[..^1].Select(static frame => (int)frame.Event.Sequence));
        Assert.Equal((LockEventKind.Granted, 0), (frames[^1].Event.Kind, cursor.UnreportedMisses));
    }

    [Theory]
    [InlineData(true, 1, 0)]
    [InlineData(false, 0, 1)]
    public async Task Cancellation_OverHttp_IsATimeoutIfItsClientSaysSo(bool isTimeout, int timedOut, int cancelled)
    {
        using var service = new LocalLockService(time: _clock);
        await using var server = await RunningServer.StartAsync(service);
        using var client = PatientHttp.Connect(server.Address);
        await client.AcquireAsync("k", Some.LockRequest(1, ttl: 600));
        await client.AcquireAsync("k", Some.LockRequest(2, wait: 600, hold: 0));

        await CancelContext.CancelAsync(
            client, "k", Some.Request(2), isTimeout ? CancelReason.Timeout : CancelReason.Cancelled);

        Assert.Equal(new FailureCounts(timedOut, cancelled, 0, 0), (await service.OverviewAsync()).Failures);
    }

    [Theory]
    [InlineData(true, CancelOutcome.Unavailable, RenewOutcome.Renewed)]
    [InlineData(false, CancelOutcome.Cancelled, RenewOutcome.Lost)]
    public async Task Timeout_OverHttp_LeavesAConfirmedGrantIfAProxyReportsIt(
        bool isProxy, CancelOutcome cancelled, RenewOutcome renewed)
    {
        using var service = new LocalLockService(time: _clock);
        await using var server = await RunningServer.StartAsync(service);
        using var client = PatientHttp.Connect(server.Address);
        var grant = (await client.AcquireAsync("k", Some.LockRequest(1, ttl: 600))).Grant!;

        var outcome = await CancelContext.CancelAsync(
            client, "k", Some.Request(1), isProxy ? CancelReason.ProxyTimeout : CancelReason.Timeout);

        Assert.Equal(cancelled, outcome);
        Assert.Equal(renewed, (await client.RenewAsync("k", grant.LeaseId, grant.Ttl)).Outcome);
    }

    [Fact]
    public async Task Timeout_OfAProxyAtAServerWithADecorator_LeavesAConfirmedGrant()
    {
        using var service = new LocalLockService(time: _clock);
        var cancellations = 0;
        var decorator = Interposed.Before(service, (method, _) =>
        {
            cancellations += method == nameof(ILockService.CancelAsync) ? 1 : 0;
            return null;
        });
        await using var server = await RunningServer.StartAsync(decorator);
        using var client = PatientHttp.Connect(server.Address);
        var grant = (await client.AcquireAsync("k", Some.LockRequest(1, ttl: 600))).Grant!;

        var outcome = await CancelContext.CancelAsync(client, "k", Some.Request(1), CancelReason.ProxyTimeout);

        Assert.Equal((CancelOutcome.Unavailable, 1), (outcome, cancellations));
        Assert.Equal(RenewOutcome.Renewed, (await client.RenewAsync("k", grant.LeaseId, grant.Ttl)).Outcome);
    }
}
