using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

internal sealed partial class LockApi
{
    public async Task RenewAsync(HttpContext context)
    {
        if (await ReadAsync(context, WireJson.Default.RenewBody).ConfigureAwait(false) is var (key, body))
        {
            await RenewAsync(context, key, body).ConfigureAwait(false);
        }
    }

    private async Task RenewAsync(HttpContext context, LockKey key, RenewBody body)
    {
        var reply = body.Read(out var lease, out var asked) is { } violation
            ? new RenewReply(RenewOutcome.Rejected, Violation: violation)
            : await RenewWithinLimitsAsync(
                Admission.CallerOf(context),
                asked,
                body.TtlMs is not null,
                ttl => service.RenewAsync(key, lease, ttl)).ConfigureAwait(false);
        await AnswerAsync(context, reply).ConfigureAwait(false);
    }

    public async Task ResumeAsync(HttpContext context)
    {
        if (await ReadAsync(context, WireJson.Default.ResumeBody).ConfigureAwait(false) is var (key, body))
        {
            var reply = body.Read(out var request) is { } violation
                ? new RenewReply(RenewOutcome.Rejected, Violation: violation)
                : await RenewWithinLimitsAsync(
                    Admission.CallerOf(context),
                    request.Ttl,
                    body.TtlMs is not null,
                    ttl => new(service.ResumeOrRenewAsync(key, request with { Ttl = ttl }))).ConfigureAwait(false);
            await AnswerAsync(context, reply).ConfigureAwait(false);
        }
    }

    public async Task ConfirmAsync(HttpContext context)
    {
        if (await ReadAsync(context, WireJson.Default.ConfirmBody).ConfigureAwait(false) is not var (key, body))
        {
            return;
        }

        if (body.Read(out var lease) is { } violation)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
        }
        else
        {
            await AnswerAsync(context, await service.ConfirmAsync(key, lease).ConfigureAwait(false))
                .ConfigureAwait(false);
        }
    }

    public async Task ReleaseAsync(HttpContext context)
    {
        if (await ReadAsync(context, WireJson.Default.ReleaseBody).ConfigureAwait(false) is var (key, body))
        {
            var caller = Admission.CallerOf(context);
            await WriteAsync(context, await ReleaseAsync(caller, key, body).ConfigureAwait(false))
                .ConfigureAwait(false);
        }
    }

    private async ValueTask<BatchReply> ReleaseAsync(ApiKeyEntry caller, LockKey key, ReleaseBody body)
    {
        if (body.Read(out var lease, out var hold) is { } violation)
        {
            return Refuse(ApiError.Of(violation));
        }

        RequestId? known = hold is { } named ? IdOf(caller, named) : null;
        var reply = await service.ReleaseAsync(key, lease, known).ConfigureAwait(false);
        if (reply.Outcome == ReleaseOutcome.NotHeld && hold is { } sent)
        {
            reply = await service.ReleaseAsync(key, lease, OtherIdOf(caller, sent, known)).ConfigureAwait(false);
        }

        tenants.UsageOf(caller)?.OnEnded();
        var status = reply.Outcome switch
        {
            ReleaseOutcome.Released => StatusCodes.Status200OK,
            ReleaseOutcome.NotHeld => StatusCodes.Status410Gone,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
        return new BatchReply { Status = status, Release = ReleaseAnswer.Of(reply) };
    }

    public async Task CancelAsync(HttpContext context)
    {
        if (await ReadAsync(context, WireJson.Default.CancelBody).ConfigureAwait(false) is not var (key, body))
        {
            return;
        }

        if (body.Read(out var asked) is { } violation)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
        }
        else
        {
            var caller = Admission.CallerOf(context);
            var request = IdOf(caller, asked);
            var headers = context.Request.Headers;
            var reason = CancelReasonHeader.Read(
                headers[CancelReasonHeader.Name], headers[CancelReasonHeader.SenderName]);
            var outcome = await CancelContext.CancelAsync(service, key, request, reason).ConfigureAwait(false);
            tenants.UsageOf(caller)?.OnCancelled(key, request);
            var status = outcome == CancelOutcome.Unavailable
                ? StatusCodes.Status503ServiceUnavailable
                : StatusCodes.Status200OK;
            await context.Response.WriteAsync(status, CancelAnswer.Of(outcome), WireJson.Default.CancelAnswer)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Returns the request's alternative id, under which another server may have granted the lease.</summary>
    private static RequestId OtherIdOf(ApiKeyEntry caller, RequestId sent, RequestId? tried) =>
        tried == sent ? caller.Bind(sent) : sent;

    /// <summary>Renews a lease if the API key allows the TTL. A TTL that the caller did not set fits its limit, and
    /// those of the service.</summary>
    private static ValueTask<RenewReply> RenewWithinLimitsAsync(
        ApiKeyEntry caller, TimeSpan ttl, bool isGiven, Func<TimeSpan, ValueTask<RenewReply>> renew) =>
        TtlRejection.SendAsync(
            ttl,
            isGiven,
            fitted => TenantQuotaEnforcer.CheckTtl(caller, fitted) is { } violation
                ? new(new RenewReply(RenewOutcome.Rejected, Violation: violation))
                : renew(fitted),
            static reply => reply.Violation);

    private async ValueTask AnswerAsync(HttpContext context, RenewReply reply)
    {
        if (reply.Outcome == RenewOutcome.Rejected)
        {
            await context.Response.WriteProblemAsync(reply.Violation!).ConfigureAwait(false);
            return;
        }

        var status = reply.Outcome switch
        {
            RenewOutcome.Renewed => StatusCodes.Status200OK,
            RenewOutcome.Lost => StatusCodes.Status410Gone,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
        var answer = RenewAnswer.Of(reply.For(Admission.CallerOf(context)), ServiceNow);
        await context.Response.WriteAsync(status, answer, WireJson.Default.RenewAnswer).ConfigureAwait(false);
    }
}
