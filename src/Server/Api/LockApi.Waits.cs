using LockActors.Monitoring;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

internal sealed partial class LockApi
{
    private const int RetryAfterSeconds = 60;

    private static readonly ApiError TooMuchWaiting = new(
        StatusCodes.Status429TooManyRequests,
        $"The API key has reported more waiting than that of {ReportedWaitBudget.MaxWaiters} callers at a time.",
        "waitedMs");

    private static readonly ApiError NotRecorded = new(
        StatusCodes.Status503ServiceUnavailable, "The silo of this lock did not answer. Send the report again later.");

    private readonly ReportedWaitBudget _reported = new(time);

    public async Task ReportWaitsAsync(HttpContext context)
    {
        if (await ReadAsync(context, WireJson.Default.WaitsBody).ConfigureAwait(false) is not var (key, body))
        {
            return;
        }

        var reply = await ReportWaitsAsync(Admission.CallerOf(context), key, body).ConfigureAwait(false);
        if (reply.Status == StatusCodes.Status429TooManyRequests)
        {
            context.Response.Headers.RetryAfter = $"{RetryAfterSeconds}";
        }

        await WriteAsync(context, reply).ConfigureAwait(false);
    }

    private async Task<BatchReply> ReportWaitsAsync(ApiKeyEntry caller, LockKey key, WaitsBody body)
    {
        if (body.Check() is { } violation)
        {
            return Refuse(ApiError.Of(violation));
        }

        var summary = body.Read(ReportedFamilyResolver.NameOf(caller, key, body.Scope)) with
        {
            IsOfTenant = !caller.Prefixes.IsEmpty,
        };
        if (!_reported.TryTake(caller, summary))
        {
            return Refuse(TooMuchWaiting) with { RetryAfterMs = RetryAfterSeconds * TimeSpan.MillisecondsPerSecond };
        }

        var history = service.Find<ICallerSummaryRecorder>();
        if (history is not null && !await history.RecordAsync(key, summary).ConfigureAwait(false))
        {
            return Refuse(NotRecorded);
        }

        var status = history is null ? WireStatus.Unsupported : WireStatus.Noted;
        return new() { Status = StatusCodes.Status200OK, Waits = new() { Status = status } };
    }
}
