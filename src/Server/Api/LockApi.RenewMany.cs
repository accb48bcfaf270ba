using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

internal sealed partial class LockApi
{
    private static readonly RenewReply Unanswered = new(RenewOutcome.Unavailable);

    /// <summary>How long the response waits for a slow renewal.</summary>
    private static readonly TimeSpan RenewTimeout = TimeSpan.FromSeconds(2.5);

    /// <summary>How long a renewal waits at the gate. With its own time, that is less than clients wait.</summary>
    private static readonly TimeSpan AdmissionTimeout = TimeSpan.FromSeconds(2);

    private readonly RenewalBatchRunner<RenewReply> _batches = new(
        renewalGate,
        RenewalGate.Overloaded,
        Unanswered,
        static reply => reply.Outcome != RenewOutcome.Unavailable,
        time);

    public async Task RenewManyAsync(HttpContext context)
    {
        if (await ReadBodyAsync(context, WireJson.Default.RenewManyBody, BodyReader.MaxBytesOfMany)
            .ConfigureAwait(false) is not { } body)
        {
            return;
        }

        if (body.Read(out var renewals) is { } violation)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
            return;
        }

        var caller = Admission.CallerOf(context);
        if (FindForbiddenKey(caller, "renewals", [.. renewals.Select(static one => one.Key)]) is { } forbidden)
        {
            await context.Response.WriteProblemAsync(forbidden).ConfigureAwait(false);
            return;
        }

        var replies = await _batches.RunAsync(
            new TimeSpan?[renewals.Length],
            index => RenewOneAsync(caller, renewals[index], body.Renewals![index].TtlMs is not null),
            AdmissionTimeout,
            RenewTimeout).ConfigureAwait(false);
        var now = ServiceNow;
        var answer = new RenewManyAnswer
        {
            Replies = [.. replies.Select(reply => RenewAnswer.Of(reply.For(caller), now))],
        };
        await context.Response.WriteAsync(StatusCodes.Status200OK, answer, WireJson.Default.RenewManyAnswer)
            .ConfigureAwait(false);
    }

    /// <summary>Returns an error if a list names a lock outside the API key's prefixes; otherwise null.</summary>
    private static ApiError? FindForbiddenKey(ApiKeyEntry caller, string field, LockKey[] keys)
    {
        var at = keys.TakeWhile(caller.Covers).Count();
        return at == keys.Length ? null : new ApiError(
            StatusCodes.Status403Forbidden, $"The API key does not allow the lock of {field}[{at}].", field);
    }

    /// <summary>Renews one lease of a batch. Its failure does not affect the other renewals.</summary>
    private async Task<RenewReply> RenewOneAsync(ApiKeyEntry caller, LeaseRenewal renewal, bool hasTtl)
    {
        try
        {
            return await RenewWithinLimitsAsync(
                    caller, renewal.Ttl, hasTtl, ttl => service.RenewAsync(renewal.Key, renewal.Lease, ttl))
                .ConfigureAwait(false);
        }
        catch (Exception error)
        {
            log.CallFailed(error, renewal.Key);
            return Unanswered;
        }
    }
}
