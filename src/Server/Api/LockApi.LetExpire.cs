using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

internal sealed partial class LockApi
{
    public async Task LetExpireAsync(HttpContext context)
    {
        if (await ReadAsync(context, WireJson.Default.ReleaseBody).ConfigureAwait(false) is not var (key, body))
        {
            return;
        }

        if (body.Read(out var lease, out var hold) is { } violation)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
            return;
        }

        var caller = Admission.CallerOf(context);
        RequestId? known = hold is { } named ? IdOf(caller, named) : null;
        var outcome = await service.LetExpireAsync(key, lease, known).ConfigureAwait(false);
        if (outcome == LetExpireOutcome.NotHeld && hold is { } sent)
        {
            outcome = await service.LetExpireAsync(key, lease, OtherIdOf(caller, sent, known)).ConfigureAwait(false);
        }

        var status = outcome switch
        {
            LetExpireOutcome.Noted or LetExpireOutcome.Unsupported => StatusCodes.Status200OK,
            LetExpireOutcome.NotHeld => StatusCodes.Status410Gone,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
        await context.Response.WriteAsync(status, LetExpireAnswer.Of(outcome), WireJson.Default.LetExpireAnswer)
            .ConfigureAwait(false);
    }
}
