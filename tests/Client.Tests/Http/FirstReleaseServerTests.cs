using System.Net;
using System.Net.Http.Json;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Http;

/// <summary>A server of the first release knows no names of holders, and refuses a request that has one.</summary>
public sealed class FirstReleaseServerTests
{
    [Fact]
    public async Task Acquire_OnAServerWithoutNames_LeavesTheNameOutForAMinute()
    {
        var clock = new SimClock();
        await using var server = await RunningServer.StartAsync();
        var older = new Older();
        using var service = new HttpLockService(
            server.Address, new HttpLockOptions { CreateHandler = () => older }, clock);

        foreach (var number in new[] { 1, 2 })
        {
            var request = Some.LockRequest(number) with { Holder = "me" };
            Assert.True((await service.AcquireAsync($"first/{number}", request)).IsGranted);
        }

        Assert.Equal(1, older.Refused);
        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.True((await service.AcquireAsync("first/3", Some.LockRequest(3) with { Holder = "me" })).IsGranted);
        Assert.Equal(2, older.Refused);
    }

    [Theory]
    [InlineData(HttpStatusCode.NotFound)]
    [InlineData(HttpStatusCode.Forbidden)]
    public async Task Queries_AtAServerOrProxyWithoutTheirRoutes_FindNothing(HttpStatusCode status)
    {
        using var trip = new Trip { On = (_, _, _) => Task.FromResult(new HttpResponseMessage(status)) };
        using var service = new HttpLockService(
            new Uri("http://127.0.0.1:1"), new() { CreateHandler = () => trip }, new SimClock());
        HeldLock[] held = [new("a", Some.Lease(1))];
        var query = new DeadlockQuery { Request = Some.Request(1), AskedAt = default, Held = held };

        Assert.Empty(await service.FindDeadlockAsync("b", query));
        Assert.Equal(TimeSpan.Zero, await ((ILeaseDurabilityInfo)service).ReadStoreAgeAsync(default));
        Assert.Null(await ((IHasStoreFindings)service).ReadFindingsAsync(default));
    }

    private sealed class Older() : DelegatingHandler(new SocketsHttpHandler())
    {
        public int Refused { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var body = await request.Content!.ReadAsStringAsync(cancellationToken);
            if (!body.Contains("\"holder\"", StringComparison.Ordinal))
            {
                return await base.SendAsync(request, cancellationToken);
            }

            Refused++;
            return new HttpResponseMessage(HttpStatusCode.BadRequest)
            {
                Content = JsonContent.Create(
                    new { field = "holder", detail = "holder is not a field of this request." }),
            };
        }
    }
}
