using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using LockActors.Actors;
using LockActors.Server.Tests.Security;
using LockActors.Silo.Settings;
using LockActors.TestKit;
using LockActors.Wire;

namespace LockActors.Server.Tests;

/// <summary>Acquires and releases that come in one request.</summary>
public sealed class BatchTests
{
    private readonly Keys _keys = new();

    [Fact]
    public async Task Calls_AreAnsweredAsTheyWouldBeByThemselves()
    {
        await using var server = await RunningServer.StartAsync(settings: _keys.Settings);
        var held = await server.Service.AcquireAsync("a/held", Some.LockRequest(1));
        var lease = held.Grant!.LeaseId.Reveal();

        var replies = await RunAsync(
            server,
            new() { Key = "a/1", Acquire = new() },
            new() { Key = "a/held", Release = new() { LeaseId = lease } },
            new() { Key = "a/other", Release = new() { LeaseId = lease } },
            new() { Key = "b/1", Acquire = new() },
            new() { Key = "a/2", Acquire = new() { TtlMs = 1 } },
            new() { Key = "a/3", Release = new() },
            new() { Acquire = new() });

        Assert.Equal([200, 200, 410, 403, 400, 400, 400], replies.Select(reply => reply.Status));
        Assert.Equal(("granted", "a/1"), (replies[0].Acquire!.Status, replies[0].Acquire!.Key));
        Assert.Equal("released", replies[1].Release!.Status);
        Assert.Equal("notHeld", replies[2].Release!.Status);
        Assert.Equal(["key", "ttlMs", "leaseId", "key"], replies.Skip(3).Select(reply => reply.Problem!.Field));
        Assert.Equal(["a/1"], (await server.Service.ListAsync(new LockQuery())).Locks.Select(found => found.Key.Value));
    }

    [Fact]
    public async Task Reports_AreAnsweredAsTheyWouldBeByThemselves()
    {
        using var local = new LocalLockService();
        await using var server = await RunningServer.StartAsync(local, settings: _keys.Settings);
        var waits = new WaitsBody { WaitedMs = 1000, Timeouts = 1 };

        var replies = await RunAsync(
            server,
            new() { Key = "a/1", Waits = waits },
            new() { Key = "b/1", Waits = waits },
            new() { Key = "a/2", Waits = new() { WaitedMs = -1 } });

        Assert.Equal([200, 403, 400], replies.Select(reply => reply.Status));
        Assert.Equal(("noted", "waitedMs"), (replies[0].Waits!.Status, replies[2].Problem!.Field));
        Assert.Equal(1, Assert.Single((await local.ContentionAsync()).Families).Timeouts);
    }

    [Fact]
    public async Task Acquire_ThatHasToWait_IsQueued_AndHoldsUpNoOther()
    {
        await using var server = await RunningServer.StartAsync(settings: _keys.Settings);
        await server.Service.AcquireAsync("a/held", Some.LockRequest(1));
        var waiting = new AcquireBody { RequestId = Some.Request(2).Reveal(), WaitMs = 3_600_000 };

        var replies = await RunAsync(
            server, new() { Key = "a/held", Acquire = waiting }, new() { Key = "a/free", Acquire = new() });

        Assert.Equal([202, 200], replies.Select(reply => reply.Status));
        Assert.Equal(1, replies[0].Acquire!.Position);
        Assert.Equal(1, (await server.Service.GetAsync("a/held")).WaiterCount);
    }

    [Fact]
    public async Task Lock_ThatDoesNotAnswer_HoldsUpNoOther()
    {
        using var local = new LocalLockService();
        var late = new TaskCompletionSource<AcquireReply>();
        var service = Interposed.Before(local, (method, arguments) =>
            method == nameof(ILockService.AcquireAsync) && arguments[0]!.Equals((LockKey)"late")
                ? new ValueTask<AcquireReply>(late.Task)
                : null);
        await using var server = await RunningServer.StartAsync(service);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/batch")
        {
            Content = JsonContent.Create(new
            {
                calls = new[] { new { key = "late", acquire = new { } }, new { key = "free", acquire = new { } } },
            }),
        };

        using var response = await server.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());
        var first = Read((await lines.ReadLineAsync().WaitAsync(RunningServer.Patience))!);
        late.SetResult(new AcquireReply(LockOutcome.Busy));
        var second = Read((await lines.ReadLineAsync().WaitAsync(RunningServer.Patience))!);

        Assert.Equal([(1, 200), (0, 409)], [(first.Call, first.Status), (second.Call, second.Status)]);
        Assert.Null(await lines.ReadLineAsync());
    }

    [Fact]
    public async Task Calls_CountAsRequests()
    {
        var settings = _keys.Settings with { Http = new HttpSettings { RequestsPerSecond = 10 } };
        await using var server = await RunningServer.StartAsync(settings: settings);

        var replies = await RunAsync(server, [.. Enumerable.Range(0, 100).Select(
            static number => new BatchCall { Key = $"a/{number}", Acquire = new() })]);

        // The request itself, and no more calls than a caller has left at the most.
        var run = replies.Count(static reply => reply.Status == 200);
        Assert.InRange(run, 1, 11);
        Assert.All(replies.Skip(run), static reply => Assert.Equal(429, reply.Status));
        Assert.Equal(run, (await server.Service.ListAsync(new LockQuery())).Locks.Count);
    }

    [Theory]
    [InlineData("{}", "1 to 100")]
    [InlineData("{\"calls\":[]}", "1 to 100")]
    [InlineData("{\"calls\":7}", "list")]
    [InlineData("{\"calls\":[7]}", "\"calls must be a list")]
    [InlineData("{\"calls\":[{\"key\":7}]}", "calls[0].key must be a string")]
    [InlineData("{\"calls\":[null]}", "calls[0]")]
    [InlineData("{\"calls\":[{\"key\":\"a\",\"release\":{},\"waits\":{}}]}", "or else waits")]
    [InlineData("{\"calls\":[{\"key\":\"a\"}]}", "calls[0] must have either acquire or release")]
    [InlineData("{\"calls\":[{\"key\":\"a\",\"acquire\":{},\"release\":{}}]}", "either acquire or release")]
    [InlineData("{\"calls\":[{\"key\":\"a\",\"acquire\":{\"tlMs\":1}}]}", "calls[0].acquire.tlMs is not a field")]
    [InlineData("{\"calls\":[{\"key\":\"a\",\"acquire\":{\"ttlMs\":\"x\"}}]}", "calls[0].acquire.ttlMs must be")]
    public async Task BadInput_IsRefusedWithTheField(string body, string expected)
    {
        await using var server = await RunningServer.StartAsync();
        using var response = await server.SendAsync(HttpMethod.Post, "/v1/batch", body);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        var text = await response.Content.ReadAsStringAsync();
        Assert.Contains("\"field\":\"calls\"", text, StringComparison.Ordinal);
        Assert.Contains(expected, text, StringComparison.Ordinal);
    }

    private async Task<IReadOnlyList<BatchReply>> RunAsync(RunningServer server, params BatchCall[] calls)
    {
        var body = JsonSerializer.Serialize(new BatchBody { Calls = calls }, WireJson.Default.BatchBody);
        using var response = await Keys.SendAsync(server, _keys.TenantA, "POST", "/v1/batch", body);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.StatusCode == HttpStatusCode.OK, text);
        return [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Read).OrderBy(reply => reply.Call)];
    }

    private static BatchReply Read(string line) => JsonSerializer.Deserialize(line, WireJson.Default.BatchReply)!;
}
