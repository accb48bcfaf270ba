using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Server.Tests;

/// <summary>Clients of the first release are understood, and understand the answers.</summary>
public sealed class FirstReleaseTests
{
    private const string Lock = "/v1/locks/k";

    [Fact]
    public async Task Owner_OfARequest_IsTheNameOfItsHolder_AndExcludesTheSameOwner()
    {
        await using var server = await RunningServer.StartAsync();

        using var taken = await server.SendAsync(HttpMethod.Post, $"{Lock}/acquire", """{"owner":"me"}""");
        using var again = await server.SendAsync(HttpMethod.Post, $"{Lock}/acquire", """{"owner":"me"}""");

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Conflict), (taken.StatusCode, again.StatusCode));
        var holder = (await ReadAsync(server, Lock)).GetProperty("holder");
        Assert.Equal(("me", "me"), (Text(holder, "name"), Text(holder, "owner")));
        Assert.Equal(1, (await ReadAsync(server, "/v1/locks?owner=ME")).GetProperty("locks").GetArrayLength());
        Assert.Equal(0, (await ReadAsync(server, "/v1/locks?owner=you")).GetProperty("locks").GetArrayLength());
    }

    /// <summary>Only then a server of the first release can release what this one granted.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task RequestId_IsPassedOnAsItIs_OnlyBesideAServerOfTheFirstRelease(bool isBeside)
    {
        await using var server = await RunningServer.StartAsync(services: services =>
            services.AddSingleton<IPeerVersions>(new Releases(isBeside)));
        var sent = RequestId.New();
        using var taken = await server.SendAsync(
            HttpMethod.Post, $"{Lock}/acquire", $$"""{"requestId":"{{sent.Reveal()}}"}""");

        Assert.Equal(
            isBeside ? CancelOutcome.Cancelled : CancelOutcome.Unknown, await server.Service.CancelAsync("k", sent));
    }

    /// <summary>A server of another release gave the request another id, and so does a key that got another
    /// name.</summary>
    [Fact]
    public async Task Release_OfALeaseThatAnotherServerGranted_FreesTheLockAtOnce()
    {
        await using var server = await RunningServer.StartAsync();
        var request = new LockRequest { Id = RequestId.New() };
        var lease = (await server.Service.AcquireAsync("k", request)).Grant!.LeaseId.Reveal();

        using var released = await server.SendAsync(
            HttpMethod.Post, $"{Lock}/release", $$"""{"leaseId":"{{lease}}","requestId":"{{Guid.NewGuid()}}"}""");

        Assert.Equal(HttpStatusCode.OK, released.StatusCode);
        Assert.Equal(LockState.Free, (await server.Service.GetAsync("k")).State);
    }

    [Fact]
    public async Task Release_OfOneHoldOfAScopeThatAnotherServerGranted_EndsThatHold()
    {
        await using var server = await RunningServer.StartAsync();
        var scope = ReentrancyScope.New();
        var first = new LockRequest { Id = RequestId.New(), ReentrancyScope = scope };
        var lease = (await server.Service.AcquireAsync("k", first)).Grant!.LeaseId.Reveal();
        await server.Service.AcquireAsync("k", first with { Id = RequestId.New() });

        using var released = await server.SendAsync(
            HttpMethod.Post, $"{Lock}/release", $$"""{"leaseId":"{{lease}}","requestId":"{{first.Id.Reveal()}}"}""");

        Assert.Equal(HttpStatusCode.OK, released.StatusCode);
        Assert.Equal(1, (await server.Service.GetAsync("k")).Holder!.HoldCount);
    }

    [Fact]
    public async Task Reclaim_OfAKnownLease_RenewsIt_AndAnotherIsLost()
    {
        await using var server = await RunningServer.StartAsync();
        var grant = (await server.Service.AcquireAsync("k", new LockRequest { Id = RequestId.New() })).Grant!;

        using var known = await ReclaimAsync(server, grant.LeaseId);
        using var unknown = await ReclaimAsync(server, LeaseId.New());

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Gone), (known.StatusCode, unknown.StatusCode));
    }

    private static Task<HttpResponseMessage> ReclaimAsync(RunningServer server, LeaseId lease) => server.SendAsync(
        HttpMethod.Post, $"{Lock}/reclaim",
        $$"""{"leaseId":"{{lease.Reveal()}}","token":1,"requestId":"{{Guid.NewGuid()}}","owner":"me","ttlMs":9000}""");

    private static async Task<JsonElement> ReadAsync(RunningServer server, string path) =>
        JsonSerializer.Deserialize<JsonElement>(await server.Http.GetStringAsync(path));

    private sealed record Releases(bool HaveFirst) : IPeerVersions;

    private static string? Text(JsonElement item, string name) => item.GetProperty(name).GetString();
}
