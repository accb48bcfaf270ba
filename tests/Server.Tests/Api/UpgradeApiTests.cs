using System.Text.Json;
using LockActors.Actors;
using LockActors.TestKit;
using LockActors.Wire;

namespace LockActors.Server.Tests;

public sealed class UpgradeApiTests
{
    [Fact]
    public async Task Renewal_OfAnUpgradeableLock_SaysSoUntilItIsUpgraded()
    {
        using var service = new LocalLockService(time: new SimClock());
        await using var server = await RunningServer.StartAsync(service);
        var granted = await PostAsync(server, "acquire", """{"mode":"upgradeable"}""");
        var lease = JsonSerializer.Deserialize(granted, WireJson.Default.AcquireAnswer)!.LeaseId;
        var renewal = $$"""{"leaseId":"{{lease}}"}""";

        var ofReader = await PostAsync(server, "renew", renewal);
        await PostAsync(server, "acquire", $$"""{"mode":"upgradeable","raises":"{{lease}}"}""");
        var ofWriter = await PostAsync(server, "renew", renewal);

        Assert.Contains("\"upgradeable\":true", ofReader, StringComparison.Ordinal);
        Assert.True(JsonSerializer.Deserialize(ofReader, WireJson.Default.RenewAnswer)!.ToReply(default).IsUpgradeable);
        Assert.DoesNotContain("upgradeable", ofWriter, StringComparison.Ordinal);
    }

    private static async Task<string> PostAsync(RunningServer server, string verb, string body)
    {
        using var response = await server.SendAsync(HttpMethod.Post, $"/v1/locks/report/{verb}", body);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
