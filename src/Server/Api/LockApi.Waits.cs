using LockActors.Monitoring;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

internal sealed partial class LockApi
{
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

        if (body.Check() is { } violation)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
            return;
        }

        var caller = Admission.CallerOf(context);
        var summary = body.Read(ReportedFamilyResolver.NameOf(caller, key, body.Scope));
        if (!_reported.TryTake(caller, summary))
        {
            context.Response.Headers.RetryAfter = "60";
            await context.Response.WriteProblemAsync(TooMuchWaiting).ConfigureAwait(false);
            return;
        }

        var history = service.Find<ICallerSummaryRecorder>();
        if (history is not null && !await history.RecordAsync(key, summary).ConfigureAwait(false))
        {
            await context.Response.WriteProblemAsync(NotRecorded).ConfigureAwait(false);
            return;
        }

        var answer = new WaitsAnswer { Status = history is null ? WireStatus.Unsupported : WireStatus.Noted };
        await context.Response.WriteAsync(StatusCodes.Status200OK, answer, WireJson.Default.WaitsAnswer)
            .ConfigureAwait(false);
    }
}
