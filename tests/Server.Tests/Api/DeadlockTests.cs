using System.Net;
using LockActors.Client;
using LockActors.Server.Tests.Security;
using LockActors.TestKit;

namespace LockActors.Server.Tests;

/// <summary>What the API tells of holders that wait, and of locks that a caller may not see.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class DeadlockTests
{
    /// <summary>A circle of three, one of whose locks is another tenant's.</summary>
    [Fact]
    public async Task Deadlock_ThroughALockOfAnotherTenant_IsFound_WithoutItsName()
    {
        var keys = new Keys();
        await using var server = await RunningServer.StartAsync(settings: keys.Settings);
        using var tenant = Connect(server, keys.TenantA);
        using var locker = Connect(server, keys.Locker);
        var (tenantHolds, others) = (new TaskCompletionSource(), new TaskCompletionSource());
        var last = Task.Run(async () =>
        {
            await using var one = await tenant.AcquireAsync("a/1");
            tenantHolds.SetResult();
            await others.Task;
            await using var two = await tenant.AcquireAsync("a/2");
        });
        await tenantHolds.Task.Soon();
        var first = TakeAsync(locker, "secret", "a/1");
        await WaitsForAsync(server, keys.Reader, "secret", "a/1");
        var second = TakeAsync(locker, "a/2", "secret");
        await WaitsForAsync(server, keys.Reader, "a/2", "secret");
        using var seen = await Keys.SendAsync(server, keys.TenantA, "GET", "/v1/locks/a%2F2");
        Assert.DoesNotContain("secret", await seen.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        others.SetResult();

        var error = await Assert.ThrowsAsync<LockDeadlockException>(() => last.Soon());
        Assert.Equal(["a/2", "a/1"], error.Cycle.Select(static link => link.Key.Value));
        await Task.WhenAll(first, second).Soon();
    }

    [Fact]
    public async Task Held_LockOfAnotherTenant_IsRefused()
    {
        var keys = new Keys();
        await using var server = await RunningServer.StartAsync(settings: keys.Settings);
        var body = $$"""
            {"requestId":"{{Guid.NewGuid()}}","askedAt":"2030-01-31T12:00:00Z",
             "held":[{"key":"a/2","leaseId":"{{Guid.NewGuid():N}}"},{"key":"b","leaseId":"{{Guid.NewGuid():N}}"}]}
            """;

        using var answer = await Keys.SendAsync(server, keys.TenantA, "POST", "/v1/locks/a%2F1/deadlock", body);

        Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
        Assert.Contains("held[1]", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    /// <summary>It is told of a deadlock within 2 s, not 10.</summary>
    private static LockClient Connect(RunningServer server, string key) => new(
        PatientHttp.Connect(server.Address, key),
        new LockClientOptions { Acquire = new AcquireOptions { DetectDeadlocks = true } });

    private static async Task TakeAsync(LockClient client, LockKey first, LockKey second)
    {
        await using var one = await client.AcquireAsync(first);
        await using var two = await client.AcquireAsync(second);
    }

    private static Task WaitsForAsync(RunningServer server, string key, string held, string awaited) => Poll.UntilAsync(
        async () =>
        {
            using var answer = await Keys.SendAsync(
                server, key, "GET", $"/v1/locks/{Uri.EscapeDataString(held)}");
            var text = await answer.Content.ReadAsStringAsync();
            return text.Contains($"\"waitsFor\":[\"{awaited}\"]", StringComparison.Ordinal);
        },
        $"the holder of {held} to say that it waits for {awaited}",
        RunningServer.Patience);
}
