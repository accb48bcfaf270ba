using System.Net;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests.Http;

/// <summary>An early release at a server that does not take the notice of it.</summary>
public sealed class LetExpireTests
{
    [Theory]
    [InlineData(HttpStatusCode.NotFound)]
    [InlineData(HttpStatusCode.MethodNotAllowed)]
    [InlineData(HttpStatusCode.Forbidden)]
    public async Task Release_AtAServerWithoutTheRoute_AsksOnceAndQuietlyKeepsTheLock(HttpStatusCode status)
    {
        var clock = new SimClock();
        var log = new LogLines(LogLevel.Warning);
        await using var server = await RunningServer.StartAsync();
        var trip = new Trip
        {
            On = (verb, _, next) => verb == "let-expire" ? Task.FromResult(new HttpResponseMessage(status)) : next(),
        };
        using var service = new HttpLockService(
            server.Address, new() { CreateHandler = () => trip }, clock, new Logger<HttpLockService>(log));
        using var client = new LockClient(service, time: clock, log: new Logger<LockClient>(log));
        var handle = await client.AcquireAsync(Some.Key, new() { MinHold = TimeSpan.FromMinutes(9) }).Soon();

        Assert.True(await handle.ReleaseAsync().Soon());

        Assert.Equal(1, trip.Count("let-expire"));
        Assert.Equal(LockState.Held, (await server.Service.GetAsync(Some.Key)).State);
        Assert.Empty(log.All);
    }

    /// <summary>Servers answer it with a problem, whose <c>status</c> is a number.</summary>
    [Fact]
    public async Task LetExpire_AtARouteThatTheServerDoesNotKnow_IsUnsupported()
    {
        await using var server = await RunningServer.StartAsync();
        var trip = new Trip
        {
            On = (_, _, _) => server.SendAsync(HttpMethod.Post, "/v1/locks/a/later-verb", "{}"),
        };
        using var service = new HttpLockService(server.Address, new() { CreateHandler = () => trip }, new SimClock());

        Assert.Equal(LetExpireOutcome.Unsupported, await service.LetExpireAsync("a", Some.Lease(1)).Soon());
    }
}
