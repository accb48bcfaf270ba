using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

internal sealed partial class LockApi
{
    public async Task FindDeadlockAsync(HttpContext context)
    {
        if (await ReadAsync(context, WireJson.Default.DeadlockBody, BodyReader.MaxBytesOfMany).ConfigureAwait(false)
            is not var (key, body))
        {
            return;
        }

        if (body.Read(out var query) is { } violation)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
            return;
        }

        var caller = Admission.CallerOf(context);
        if (FindForbiddenKey(caller, "held", [.. query.Held.Select(static one => one.Key)]) is { } forbidden)
        {
            await context.Response.WriteProblemAsync(forbidden).ConfigureAwait(false);
            return;
        }

        query = query with { Request = IdOf(caller, query.Request) };
        var cycle = await service.FindDeadlockAsync(key, query, context.RequestAborted).ConfigureAwait(false);
        var seen = cycle.Where(link => caller.Covers(link.Key));
        await context.Response
            .WriteAsync(StatusCodes.Status200OK, DeadlockAnswer.Of(seen), WireJson.Default.DeadlockAnswer)
            .ConfigureAwait(false);
    }
}
