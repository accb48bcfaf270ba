using System.Net;
using LockActors.Server.Tests.Security;
using LockActors.Silo.Cluster;
using LockActors.Silo.Hosting;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace LockActors.Server.Tests;

/// <summary>What an orchestrator asks.</summary>
public sealed class HealthTests
{
    [Fact]
    public async Task Ready_WhileACheckFails_NamesItAndStaysAlive()
    {
        await using var server = await RunningServer.StartAsync(services: static services => services.AddHealthChecks()
            .AddCheck("broken", static () => HealthCheckResult.Unhealthy("of no use"), [LockServerHealthChecks.Tag])
            .AddCheck("fine", static () => HealthCheckResult.Healthy(), [LockServerHealthChecks.Tag]));

        Assert.Equal(
            (HttpStatusCode.ServiceUnavailable, NotReady("broken", "of no use")),
            await AskAsync(server, "/health/ready"));
        Assert.Equal((HttpStatusCode.OK, """{"status":"live"}"""), await AskAsync(server, "/health/live"));
    }

    [Fact]
    public async Task Start_WhileACheckFails_LogsWhyBeforeAnyRequest()
    {
        using var log = new LogLines(LogLevel.Warning);
        await using var server = await RunningServer.StartAsync(services: services => services
            .AddSingleton<ILoggerProvider>(log)
            .AddHostedService<StartupReadinessCheck>()
            .AddHealthChecks()
            .AddCheck(
                "store", static () => HealthCheckResult.Unhealthy("redis-1: down"), [LockServerHealthChecks.Tag]));

        await Poll.UntilAsync(
            () => log.All.Contains("This server is not ready: store fails (redis-1: down)."),
            "a warning",
            RunningServer.Patience);
    }

    [Fact]
    public async Task Ready_WhileACheckHangs_IsAnsweredInTime()
    {
        await using var server = await RunningServer.StartAsync(
            configure: static options => options.ReadyTimeout = TimeSpan.FromMilliseconds(50),
            services: static services => services.AddHealthChecks().AddAsyncCheck("slow", static async stop =>
            {
                await new TaskCompletionSource().Task.WaitAsync(stop);
                return HealthCheckResult.Healthy();
            }, [LockServerHealthChecks.Tag]));

        Assert.Equal(
            (HttpStatusCode.ServiceUnavailable, NotReady("slow", "no answer in 50ms")),
            await AskAsync(server, "/health/ready"));
    }

    [Fact]
    public async Task Drain_MakesUnreadyAtOnce_AndServesUntilItsDelayIsOver()
    {
        using var log = new LogLines(LogLevel.Warning);
        await using var server = await RunningServer.StartAsync(
            services: services => services.AddSingleton<ILoggerProvider>(log));

        server.Services.GetRequiredService<DrainState>().Begin();

        Assert.Equal(
            (HttpStatusCode.ServiceUnavailable, NotReady("draining", "the server is shutting down")),
            await AskAsync(server, "/health/ready"));
        using var acquired = await server.SendAsync(HttpMethod.Post, "/v1/locks/k/acquire", "{}");
        Assert.Equal(HttpStatusCode.OK, acquired.StatusCode);
        Assert.DoesNotContain(log.All, static line => line.Contains("not ready", StringComparison.Ordinal));
    }

    /// <summary>Reasons name servers, and what a check throws may name more.</summary>
    [Fact]
    public async Task Ready_WhileACheckFails_TellsReasonsToReadersOfTheClusterOnly()
    {
        var keys = new Keys();
        await using var server = await RunningServer.StartAsync(
            settings: keys.Settings,
            services: static services => services.AddHealthChecks()
                .AddCheck(
                    "store", static () => HealthCheckResult.Unhealthy("redis-1: down"), [LockServerHealthChecks.Tag])
                .AddCheck(
                    "thrown",
                    static () => throw new InvalidOperationException("password=secret"),
                    [LockServerHealthChecks.Tag]));
        const string Names = """{"status":"notReady","failing":["store","thrown"]}""";

        Assert.Equal(Names, await WithAsync(null));
        Assert.Equal(Names, await WithAsync("lak_wrong"));
        Assert.Equal(Names, await WithAsync(keys.TenantA));
        Assert.Equal(
            """
            {"status":"notReady","failing":["store","thrown"],"reasons":{"store":"redis-1: down",
            """ + "\"thrown\":\"the check fails; see the log for the cause\"}}",
            await WithAsync(keys.Reader));

        async Task<string> WithAsync(string? key)
        {
            using var response = await Keys.SendAsync(server, key, "GET", "/health/ready");
            Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
            return await response.Content.ReadAsStringAsync();
        }
    }

    private static string NotReady(string check, string reason) =>
        $$$"""{"status":"notReady","failing":["{{{check}}}"],"reasons":{"{{{check}}}":"{{{reason}}}"}}""";

    private static async Task<(HttpStatusCode Status, string Body)> AskAsync(RunningServer server, string path)
    {
        using var response = await server.SendAsync(HttpMethod.Get, path);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
