using System.Net;
using System.Text;
using LockActors.Server;
using LockActors.Server.Api;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace LockActors.Simulation.Swarm;

/// <summary>The HTTP API of one silo: the product's handlers, without Kestrel, routing and authorization.</summary>
internal sealed class LockServer
{
    private static readonly LockKeyPathLocator Keys = new(new DefaultEndpointDataSource(new RouteEndpoint(
        static _ => Task.CompletedTask,
        RoutePatternFactory.Parse(RawLockKey.Root),
        order: 0,
        new(new LockListEndpointMarker()),
        displayName: null)));

    private readonly SiloProcess _silo;
    private readonly LockApi _api;

    public LockServer(SiloProcess silo)
    {
        _silo = silo;
        var service = silo.Services.GetRequiredService<ILockService>();
        _api = new(
            service,
            new(service, silo.Node),
            new(),
            new(silo.Node),
            silo.Node,
            Options.Create(new LockServerOptions()),
            Options.Create(new RateLimiterOptions()),
            new Logger<LockApi>(silo.World.Log),
            silo.World.Log,
            silo.Services.GetRequiredService<IHostApplicationLifetime>());
    }

    /// <param name="aborted">Completes when the client has closed its connection.</param>
    public async Task<HttpResponseMessage> ServeAsync(
        Node client, HttpRequestMessage request, byte[] body, Task aborted)
    {
        ApplicationFilter.SetTenant(_silo.World);
        using var abort = new CancellationTokenSource();
        using var written = new MemoryStream();
        var context = ContextOf(request, body);
        context.RequestAborted = abort.Token;
        context.Response.Body = written;
        Note($"gets from {client}: {request.Method} {context.Request.Path}", body);
        var handling = HandlerOf(context.Request)(context);
        if (await Task.WhenAny(handling, aborted) == aborted)
        {
            await abort.CancelAsync();
        }

        await handling.ConfigureAwait(
            abort.IsCancellationRequested ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None);
        await context.Response.CompleteAsync();
        Note($"answers {client}: {context.Response.StatusCode}", written.ToArray());
        return new((HttpStatusCode)context.Response.StatusCode) { Content = new ByteArrayContent(written.ToArray()) };
    }

    private static DefaultHttpContext ContextOf(HttpRequestMessage request, byte[] body)
    {
        var context = new DefaultHttpContext();
        var sent = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        sent.Method = request.Method.Method;
        sent.RawTarget = request.RequestUri!.PathAndQuery;
        sent.Path = request.RequestUri.AbsolutePath;
        sent.QueryString = request.RequestUri.Query;
        sent.Body = new MemoryStream(body);
        sent.Headers.ContentType = request.Content?.Headers.ContentType?.ToString();
        sent.Headers.ContentLength = body.Length;
        foreach (var (name, values) in request.Headers.NonValidated)
        {
            sent.Headers[name] = $"{values}";
        }

        KeyMaskingRequestFeature.Watch(context, sent, Keys);
        context.Features.Set(new Admission(AccessRule.Lock, CallerIdentity.Anyone));
        return context;
    }

    private RequestDelegate HandlerOf(HttpRequest request) => (request.Method, request.Path.Value) switch
    {
        ("GET", "/v1/locks/-") => _api.GetAsync,
        ("DELETE", "/v1/locks/-") => _api.RevokeAsync,
        (_, "/v1/locks/-/acquire") => _api.AcquireAsync,
        (_, "/v1/locks/-/confirm") => _api.ConfirmAsync,
        (_, "/v1/locks/-/renew") => _api.RenewAsync,
        (_, "/v1/locks/-/resume") => _api.ResumeAsync,
        (_, "/v1/locks/-/release") => _api.ReleaseAsync,
        (_, "/v1/locks/-/let-expire") => _api.LetExpireAsync,
        (_, "/v1/locks/-/cancel") => _api.CancelAsync,
        (_, "/v1/locks/-/waits") => _api.ReportWaitsAsync,
        (_, "/v1/batch") => _api.RunBatchAsync,
        (_, "/v1/renew") => _api.RenewManyAsync,
        _ => NotFoundAsync,
    };

    /// <summary>The client also reads the server's status, which no promise depends on.</summary>
    private static Task NotFoundAsync(HttpContext context)
    {
        Assert.Equal("GET", context.Request.Method);
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return Task.CompletedTask;
    }

    private void Note(string text, byte[] body) =>
        _silo.World.Trail?.Add($"  {_silo} {text} {Encoding.UTF8.GetString(body).TrimEnd()}");
}
