using System.Globalization;
using LockActors.Monitoring;
using LockActors.Server.Requests;
using LockActors.Server.Security;
using LockActors.Wire;
using Microsoft.AspNetCore.Http;

namespace LockActors.Server.Api;

internal sealed partial class LockApi
{
    public async Task GetAsync(HttpContext context)
    {
        if (await KeyOfAsync(context).ConfigureAwait(false) is not { } key)
        {
            return;
        }

        if (QueryParser.ReadFlag(context.Request.Query, QueryParser.IncludeStore, out var includeStore)
            is { } violation)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
            return;
        }

        try
        {
            var reading = includeStore && service.Find<IHasStoreReader>() is { StoreReader: { } store }
                ? MergedLockList.GetAsync(service, store, key, context.RequestAborted)
                : service.GetAsync(key, context.RequestAborted);
            var found = await reading.ConfigureAwait(false);
            var snapshot = found.For(Admission.CallerOf(context));
            await context.Response
                .WriteAsync(StatusCodes.Status200OK, LockItem.Of(snapshot), WireJson.Default.LockItem)
                .ConfigureAwait(false);
        }
        catch (LockUnavailableException error)
        {
            await context.Response
                .WriteProblemAsync(Unavailable(Admission.CallerOf(context), error)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            log.ReaderGone();
        }
    }

    public async Task ListAsync(HttpContext context)
    {
        if (QueryParser.ReadList(context.Request.Query, out var query) is { } violation)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
            return;
        }

        var reader = Admission.CallerOf(context);
        var prefixes = TenantListFilter.Narrow(reader, query.Prefix);
        if (prefixes.IsEmpty)
        {
            await context.Response.WriteProblemAsync(new ApiError(
                StatusCodes.Status403Forbidden, "The API key does not allow this prefix.", "prefix"))
                .ConfigureAwait(false);
            return;
        }

        try
        {
            var page = await service.ListAsync(query, prefixes, context.RequestAborted).ConfigureAwait(false);
            await context.Response
                .WriteAsync(StatusCodes.Status200OK, LockItemPage.Of(page.For(reader)), WireJson.Default.LockItemPage)
                .ConfigureAwait(false);
        }
        catch (LockUnavailableException error)
        {
            await context.Response
                .WriteProblemAsync(Unavailable(Admission.CallerOf(context), error)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            log.ReaderGone();
        }
    }

    public async Task RevokeAsync(HttpContext context)
    {
        if (await KeyOfAsync(context).ConfigureAwait(false) is not { } key)
        {
            return;
        }

        if (ReadToken(context.Request.Query, out var token) is { } violation)
        {
            await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
            return;
        }

        if (await ReadNoteAsync(context).ConfigureAwait(false) is not { } note)
        {
            return;
        }

        var outcome = await service.RevokeAsync(key, token, note).ConfigureAwait(false);
        _audit.RevokeAsked(key, token?.ToString() ?? "any", note.By, note.Reason ?? RevokeNote.NoReason, outcome);

        var status = outcome switch
        {
            RevokeOutcome.Revoked => StatusCodes.Status200OK,
            RevokeOutcome.NotHeld => StatusCodes.Status409Conflict,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
        await context.Response.WriteAsync(status, RevokeAnswer.Of(outcome), WireJson.Default.RevokeAnswer)
            .ConfigureAwait(false);
    }

    /// <summary>Reads who revokes and why. Returns null after writing an error response.</summary>
    private async ValueTask<RevokeNote?> ReadNoteAsync(HttpContext context)
    {
        if (await ReadBodyAsync(context, WireJson.Default.RevokeBody, BodyReader.MaxBytes).ConfigureAwait(false)
            is not { } body)
        {
            return null;
        }

        var by = Admission.CallerNameOf(context);
        var reason = body.Reason ?? context.Request.Query["reason"].ToString();
        var note = new RevokeNote(
            string.IsNullOrEmpty(by) ? null : by, string.IsNullOrWhiteSpace(reason) ? null : reason.Trim());
        if (note.Check() is not { } violation)
        {
            return note;
        }

        await context.Response.WriteProblemAsync(violation).ConfigureAwait(false);
        return null;
    }

    private static LimitViolation? ReadToken(IQueryCollection given, out FencingToken? token)
    {
        token = null;
        if (QueryParser.UnknownIn(given, "token", "reason") is { } unknown)
        {
            // Ignoring a misspelled token parameter would revoke the current lease, which may be the wrong one.
            return unknown;
        }

        if (!given.TryGetValue("token", out var text))
        {
            return null;
        }

        if (!long.TryParse(text.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            || value == 0)
        {
            return new("token", $"token must be a whole number from 1 to {long.MaxValue}.");
        }

        token = new FencingToken(value);
        return null;
    }

    private static ApiError Unavailable(ApiKeyEntry reader, LockUnavailableException error) =>
        new(StatusCodes.Status503ServiceUnavailable, error.For(reader).Message);
}
