using LockActors.Monitoring;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;

namespace LockActors.Server.Api;

/// <summary>The liveness and readiness endpoints.</summary>
internal sealed class HealthApi(
    Readiness readiness, ILockService service, AccessCheck check, IOptions<LockServerOptions> options)
{
    /// <summary>Whether the probes are exempt from the application's authorization policies.</summary>
    public bool IsPublic => !options.Value.AuthorizeHealthProbes;

    public static Task LiveAsync(HttpContext context) =>
        WriteAsync(context, StatusCodes.Status200OK, new HealthAnswer { Status = WireStatus.Live });

    public async Task ReadyAsync(HttpContext context)
    {
        var degraded = DegradedAsync(context.RequestAborted);
        var failing = await readiness.FailingAsync(context.RequestAborted).ConfigureAwait(false);
        if (failing.Count == 0)
        {
            await WriteAsync(context, StatusCodes.Status200OK, new HealthAnswer
            {
                Status = WireStatus.Ready,
                Degraded = await degraded.ConfigureAwait(false),
            }).ConfigureAwait(false);
            return;
        }

        await WriteAsync(context, StatusCodes.Status503ServiceUnavailable, new HealthAnswer
        {
            Status = WireStatus.NotReady,
            Failing = [.. failing.Select(static problem => problem.Check)],
            Reasons = await MayReadReasonsAsync(context).ConfigureAwait(false)
                ? failing.ToDictionary(static problem => problem.Check, static problem => problem.Reason)
                : null,
        }).ConfigureAwait(false);
    }

    private async Task<string[]?> DegradedAsync(CancellationToken cancellationToken)
    {
        var problems = await StoreFindingReader.ReadProblemsAsync(service, cancellationToken).ConfigureAwait(false);
        var errors = problems.Where(static one => one.Level == StoreFindingLevel.Error).ToList();
        return errors.Count == 0 ? null : [.. errors.Select(static one => one.Subject).Distinct()];
    }

    /// <summary>Reasons name the servers of the lease store, so they are for callers that may read
    /// <c>/v1/cluster</c>.</summary>
    private async Task<bool> MayReadReasonsAsync(HttpContext context)
    {
        var caller = await ApiKeyHandler.FindCallerAsync(context).ConfigureAwait(false);
        if (!check.IsLeftToApplication(context, caller))
        {
            return caller is { Entry.Prefixes.IsEmpty: true };
        }

        return await ApplicationPolicies.FindAsync(context).ConfigureAwait(false) is not { Deferred: { } policy }
            || await ApplicationPolicies.EvaluateAsync(context, policy).ConfigureAwait(false);
    }

    private static Task WriteAsync(HttpContext context, int status, HealthAnswer answer) =>
        context.Response.WriteAsync(status, answer, WireJson.Default.HealthAnswer);
}
