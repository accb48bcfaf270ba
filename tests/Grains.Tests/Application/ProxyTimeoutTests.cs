using LockActors.Client.Orleans;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

/// <summary>A server's timeout can reach the grain after its client has repeated the request at another server.
/// </summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ProxyTimeoutTests(ApplicationSilo silo) : IClassFixture<ApplicationSilo>
{
    [Theory]
    [InlineData(true, CancelOutcome.Unavailable, RenewOutcome.Renewed)]
    [InlineData(false, CancelOutcome.Cancelled, RenewOutcome.Lost)]
    public async Task Timeout_OverOrleans_LeavesAConfirmedGrantIfAProxyReportsIt(
        bool isProxy, CancelOutcome cancelled, RenewOutcome renewed)
    {
        using var service = new OrleansLockService(silo.Grains);
        var key = $"{Guid.NewGuid():N}";
        var request = Some.LockRequest(1, ttl: 600);
        var grant = (await service.AcquireAsync(key, request)).Grant!;

        var outcome = await CancelContext.CancelAsync(
            service, key, request.Id, isProxy ? CancelReason.ProxyTimeout : CancelReason.Timeout);

        Assert.Equal(cancelled, outcome);
        Assert.Equal(renewed, (await service.RenewAsync(key, grant.LeaseId, grant.Ttl)).Outcome);
    }
}
