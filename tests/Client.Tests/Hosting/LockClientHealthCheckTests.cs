using System.Net;
using LockActors.Client.Http;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace LockActors.Client.Tests;

/// <summary>The health check of a lock client.</summary>
public class LockClientHealthCheckTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("reports")]
    public async Task Check_FailsWhileTheLockServiceDoesNotAnswer(string? client)
    {
        var answers = true;
        using var local = new LockActors.Actors.LocalLockService();
        var service = Interposed.Before(local, (method, _) => answers || method != nameof(ILockService.GetAsync)
            ? null
            : new ValueTask<LockSnapshot>(Task.FromException<LockSnapshot>(new LockUnavailableException(default))));
        var services = new ServiceCollection();
        services.AddLogging();
        var builder = client is null ? services.AddLockClient() : services.AddLockClient(client);
        builder.UseService("a test's", _ => service);
        services.AddHealthChecks().AddLockClientCheck(client: client);
        await using var provider = services.BuildServiceProvider();
        var checks = provider.GetRequiredService<HealthCheckService>();

        Assert.Equal(HealthStatus.Healthy, (await checks.CheckHealthAsync()).Status);
        answers = false;
        var report = await checks.CheckHealthAsync();

        Assert.Equal(HealthStatus.Unhealthy, report.Status);
        Assert.IsType<LockUnavailableException>(report.Entries["lock-client"].Exception);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Findings_OfAServerThatLacksTheRouteOrHangs_AreNone(bool hangs)
    {
        using var service = new HttpLockService(
            new Uri("http://127.0.0.1"), new() { CreateHandler = () => new ServerWithoutFindings(hangs) });

        Assert.Empty(await StoreFindingReader.ReadProblemsAsync(service, CancellationToken.None).Soon());
    }

    private sealed class ServerWithoutFindings(bool hangs) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) => hangs
            ? new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(cancellationToken)
            : Task.FromResult(new HttpResponseMessage(HttpStatusCode.NotFound));
    }
}
