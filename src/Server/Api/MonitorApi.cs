using System.Text.Json.Serialization.Metadata;
using LockActors.Monitoring;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace LockActors.Server.Api;

/// <summary>The monitoring endpoints: the overview, contention, the cluster, the store's age and findings, and a
/// lock's activity.</summary>
internal sealed class MonitorApi(
    ILockService service,
    IServiceProvider services,
    TenantOverviewCache tenants,
    TimeProvider time,
    ILogger<MonitorApi> log)
{
    private readonly ILockMonitor? _monitor = Find(service, services);

    /// <summary>Returns the application's monitor, or else the lock service if it implements the interface.</summary>
    public static ILockMonitor? Find(ILockService service, IServiceProvider services) =>
        services.GetService<ILockMonitor>() ?? service.Find<ILockMonitor>();

    public static Task RefuseWithoutMonitorAsync(HttpContext context) => context.Response.WriteProblemAsync(
        new ApiError(StatusCodes.Status404NotFound, "This server has no lock monitor."));

    public Task OverviewAsync(HttpContext context)
    {
        var caller = Admission.CallerOf(context);
        return AnswerAsync(
            context,
            async (monitor, _, aborted) => caller.Prefixes.IsEmpty
                ? OverviewAnswer.Of(await monitor.OverviewAsync(aborted).ConfigureAwait(false))
                : await tenants.OfAsync(caller, aborted).ConfigureAwait(false),
            OverviewJson.Default.OverviewAnswer);
    }

    public Task ContentionAsync(HttpContext context)
    {
        var caller = Admission.CallerOf(context);
        return AnswerAsync(
            context,
            QueryParser.ReadContention(context.Request.Query, time.GetUtcNow(), out var query),
            async (monitor, _, aborted) =>
                (await monitor.ContentionAsync(query.For(caller), aborted).ConfigureAwait(false)).For(caller, query),
            MonitorJson.Default.LockContention);
    }

    public Task ClusterAsync(HttpContext context) => AnswerAsync(
        context, static (monitor, _, aborted) => monitor.ClusterAsync(aborted), MonitorJson.Default.LockCluster);

    public Task StoreAgeAsync(HttpContext context) => AnswerAsync(
        context,
        static async (monitor, _, aborted) => new StoreAgeAnswer
        {
            StoreAge = (await monitor.ClusterAsync(aborted).ConfigureAwait(false)).StoreAge,
        },
        MonitorJson.Default.StoreAgeAnswer);

    public Task StoreFindingsAsync(HttpContext context) => AnswerAsync(
        context,
        async (_, _, aborted) => new StoreFindingsAnswer
        {
            Findings = (await service.ReadStoreFindingsAsync(aborted).ConfigureAwait(false))
                ?.For(Admission.CallerOf(context)),
        },
        MonitorJson.Default.StoreFindingsAnswer);

    public async Task ActivityAsync(HttpContext context)
    {
        if (await LockApi.KeyOfAsync(context).ConfigureAwait(false) is { } key)
        {
            await AnswerAsync(
                context,
                static (monitor, key, aborted) => monitor.ActivityAsync(key, aborted),
                MonitorJson.Default.LockActivity,
                key).ConfigureAwait(false);
        }
    }

    /// <summary>Answers a request that takes no parameters.</summary>
    private Task AnswerAsync<T>(
        HttpContext context,
        Func<ILockMonitor, LockKey, CancellationToken, ValueTask<T>> ask,
        JsonTypeInfo<T> type,
        LockKey key = default) => AnswerAsync(context, QueryParser.UnknownIn(context.Request.Query), ask, type, key);

    private async Task AnswerAsync<T>(
        HttpContext context,
        LimitViolation? violation,
        Func<ILockMonitor, LockKey, CancellationToken, ValueTask<T>> ask,
        JsonTypeInfo<T> type,
        LockKey key = default)
    {
        if (_monitor is null)
        {
            await RefuseWithoutMonitorAsync(context).ConfigureAwait(false);
            return;
        }

        if (violation is not null)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
            return;
        }

        try
        {
            var answer = await ask(_monitor, key, context.RequestAborted).ConfigureAwait(false);
            await context.Response.WriteAsync(StatusCodes.Status200OK, answer, type).ConfigureAwait(false);
        }
        catch (LockUnavailableException error)
        {
            await context.Response
                .WriteProblemAsync(new ApiError(
                    StatusCodes.Status503ServiceUnavailable, error.For(Admission.CallerOf(context)).Message))
                .ConfigureAwait(false);
        }
        catch (NotSupportedException)
        {
            await context.Response.WriteProblemAsync(new ApiError(
                StatusCodes.Status404NotFound, "This server's lock monitor does not provide this data."))
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            log.ReaderGone();
        }
    }
}
