using System.Net;
using LockActors.Client.Http;
using LockActors.Server.Tests;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Polly;

namespace LockActors.Client.Tests.Http;

/// <summary>An application lets handlers repeat all requests that fail, as the service defaults of Aspire do. To them
/// the answer "not acquired in time", 408, is such a failure.</summary>
public sealed class ResilienceTests
{
    private static readonly LockKey Key = Some.Key;

    public static TheoryData<string, bool> Handlers => new()
    {
        { "standard", true },
        { "standard", false },
        { "hedging", true },
        { "polly", false },
    };

    [Theory]
    [MemberData(nameof(Handlers))]
    public async Task TryAcquire_ThatTimesOut_IsAnsweredOnce(string handlers, bool beforeLocks)
    {
        await using var server = await RunningServer.StartAsync();
        await server.Service.AcquireAsync(Key, Some.LockRequest(1, ttl: 600));
        var trip = new Trip();
        var services = new ServiceCollection();
        if (beforeLocks)
        {
            AddHandlers(services, handlers);
        }

        services.AddHttpClient("locks").ConfigurePrimaryHttpMessageHandler(() => trip);
        services.AddOptions<HttpLockOptions>().Configure<IHttpMessageHandlerFactory>(static (options, factory) =>
        {
            options.Timeout = PatientHttp.Timeout;
            options.CreateHandler = () => factory.CreateHandler("locks");
        });
        services.AddLockClient().UseHttp(server.Address);
        if (!beforeLocks)
        {
            AddHandlers(services, handlers);
        }

        await using var provider = services.BuildServiceProvider();
        var client = provider.GetRequiredService<ILockClient>();

        var handle = await client.TryAcquireAsync(Key, new AcquireOptions { Wait = TimeSpan.FromMilliseconds(50) });

        // The wait, and the try that ends a short one.
        Assert.Null(handle);
        Assert.Equal(2, trip.Count("acquire"));
    }

    [Fact]
    public async Task Requests_OfTheApplicationThroughTheSameHandlers_AreStillRepeated()
    {
        var server = new TimingOut();
        var services = new ServiceCollection();
        AddHandlers(services, "polly");
        services.AddHttpClient("locks").ConfigurePrimaryHttpMessageHandler(() => server);
        await using var provider = services.BuildServiceProvider();
        var handlers = provider.GetRequiredService<IHttpMessageHandlerFactory>();
        var address = new Uri("http://127.0.0.1:1");
        var options = new HttpLockOptions { CreateHandler = () => handlers.CreateHandler("locks") };
        using var first = new HttpLockService(address, options, new SimClock());
        using var second = new HttpLockService(address, options, new SimClock());
        using var own = provider.GetRequiredService<IHttpClientFactory>().CreateClient("locks");

        await first.ConfirmAsync(Key, Some.Lease(1));
        await second.ConfirmAsync(Key, Some.Lease(1));
        var ofLocks = server.Requests;
        using var answer = await own.GetAsync(address);

        Assert.Equal((2, 3), (ofLocks, server.Requests - ofLocks));
    }

    private static void AddHandlers(IServiceCollection services, string handlers) =>
        services.ConfigureHttpClientDefaults(http => _ = handlers switch
        {
            "standard" => (object)http.AddStandardResilienceHandler(),
            "hedging" => http.AddStandardHedgingHandler(),
            _ => http.AddTransientHttpErrorPolicy(static policy => policy.RetryAsync(2)),
        });

    private sealed class TimingOut : HttpMessageHandler
    {
        public int Requests { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests++;
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.RequestTimeout));
        }
    }
}
