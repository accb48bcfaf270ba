using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace LockActors.Client.Tests.Http;

/// <summary>An HTTP client reports the waiters of all its keys in one request.</summary>
public sealed class WaitBatchTests
{
    private const int Keys = 50;

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, Keys)]
    public async Task Backlogs_OfManyKeys_ShareOneRequestUnlessTheServerRefusesIt(bool isRelease09, int singleReports)
    {
        var clock = new SimClock();
        using var local = new LocalLockService(time: clock);
        var requests = new RequestLog { RefusesBatches = isRelease09 };
        await using var server = await RunningServer.StartAsync(
            local, services: all => all.AddSingleton<TimeProvider>(clock).AddSingleton<IStartupFilter>(requests));
        using var service = new HttpLockService(server.Address, new() { Timeout = TimeSpan.FromMinutes(1) }, clock);
        using var client = new LockClient(service, new() { Acquire = new() { DetectDeadlocks = false } }, clock);
        List<ILockHandle> held = [];
        for (var key = 0; key < Keys; key++)
        {
            held.Add(await client.AcquireAsync($"stock/{key}"));
            _ = client.AcquireAsync($"stock/{key}").AsTask().Observed();
        }

        clock.Advance(1);

        await Poll.UntilAsync(
            async () => (await local.OverviewAsync()).Waiting == Keys, "the waiters", RunningServer.Patience);
        Assert.Equal((1, singleReports), (requests.Count("batch"), requests.Count("waits")));
        GC.KeepAlive(held);
    }

    private sealed class RequestLog : IStartupFilter
    {
        private readonly ConcurrentQueue<string> _verbs = new();

        public bool RefusesBatches { get; init; }

        public int Count(string verb) => _verbs.Count(each => each == verb);

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
            application => next(application.Use(ServeAsync));

        private Task ServeAsync(HttpContext context, RequestDelegate next)
        {
            var verb = context.Request.Path.Value!.Split('/')[^1];
            _verbs.Enqueue(verb);
            return RefusesBatches && verb == "batch" ? Results.BadRequest().ExecuteAsync(context) : next(context);
        }
    }
}
