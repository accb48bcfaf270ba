using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Client.Http;

public sealed partial class HttpLockService
{
    /// <inheritdoc/>
    public async ValueTask<RenewReply> ConfirmAsync(
        LockKey key, LeaseId lease, CancellationToken cancellationToken = default)
    {
        if (lease.IsNone)
        {
            return new RenewReply(RenewOutcome.Lost);
        }

        var body = new ConfirmBody { LeaseId = lease.Reveal() };
        var answer = await _calls.PostAsync(
            key, "confirm", body, WireJson.Default.ConfirmBody, _options.Timeout, cancellationToken)
            .ConfigureAwait(false);
        return ReadRenew(answer);
    }

    /// <inheritdoc/>
    public async ValueTask<RenewReply> RenewAsync(
        LockKey key, LeaseId lease, TimeSpan ttl, CancellationToken cancellationToken = default)
    {
        if (lease.IsNone)
        {
            return new RenewReply(RenewOutcome.Lost);
        }

        var body = new RenewBody { LeaseId = lease.Reveal(), TtlMs = WireDurations.Ceiling(ttl) };
        var answer = await _calls.PostAsync(
            key, "renew", body, WireJson.Default.RenewBody, _options.Timeout, cancellationToken)
            .ConfigureAwait(false);
        return ReadRenew(answer);
    }

    /// <inheritdoc/>
    public async ValueTask<RenewReply> ResumeAsync(
        LockKey key, ResumeRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Lease.IsNone)
        {
            return new RenewReply(RenewOutcome.Lost);
        }

        var answer = await _calls.PostAsync(
            key, "resume", ResumeBody.Of(request), WireJson.Default.ResumeBody, _options.Timeout, cancellationToken)
            .ConfigureAwait(false);

        // A server may lack the route, and a proxy may block it.
        return answer.LacksRoute
            ? await RenewAsync(key, request.Lease, request.Ttl, cancellationToken).ConfigureAwait(false)
            : ReadRenew(answer);
    }

    /// <inheritdoc/>
    public async ValueTask<ReleaseReply> ReleaseAsync(
        LockKey key, LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default)
    {
        if (lease.IsNone)
        {
            return new ReleaseReply(ReleaseOutcome.NotHeld);
        }

        var body = new ReleaseBody { LeaseId = lease.Reveal(), RequestId = hold?.Reveal() };
        var call = new BatchCall { Key = key.Value, Release = body };
        var answer = await _batches.SendAsync(key, call, TimeSpan.Zero, null, cancellationToken).ConfigureAwait(false);
        if (answer.Read(WireJson.Default.ReleaseAnswer) is { } read)
        {
            // A request that was sent twice may have repeated itself.
            return (answer.WasResent ? read with { Repeated = null } : read).ToReply();
        }

        _log.NotReleased(_calls.Server, key, answer.Explain());
        return new ReleaseReply(ReleaseOutcome.Unavailable);
    }

    /// <inheritdoc/>
    public async ValueTask<LetExpireOutcome> LetExpireAsync(
        LockKey key, LeaseId lease, RequestId? hold = null, CancellationToken cancellationToken = default)
    {
        if (lease.IsNone)
        {
            return LetExpireOutcome.NotHeld;
        }

        var body = new ReleaseBody { LeaseId = lease.Reveal(), RequestId = hold?.Reveal() };
        var answer = await _calls.PostAsync(
            key, "let-expire", body, WireJson.Default.ReleaseBody, _options.Timeout, cancellationToken)
            .ConfigureAwait(false);

        // A server may lack the route, and a proxy may block it.
        return answer.IsTransient
            ? LetExpireOutcome.Unavailable
            : answer.Read(WireJson.Default.LetExpireAnswer)?.ToOutcome() ?? LetExpireOutcome.Unsupported;
    }

    /// <inheritdoc/>
    public async ValueTask<CancelOutcome> CancelAsync(
        LockKey key, RequestId request, CancellationToken cancellationToken = default)
    {
        if (request.IsNone)
        {
            return CancelOutcome.Unknown;
        }

        var body = HttpSender.ContentOf(new CancelBody { RequestId = request.Reveal() }, WireJson.Default.CancelBody);
        CancelReasonHeader.Write(body.Headers, CancelContext.ReasonOf(request));
        var answer = await _calls
            .SendAsync(HttpMethod.Post, $"{HttpSender.PathOf(key)}/cancel", body, _options.Timeout, cancellationToken)
            .ConfigureAwait(false);
        return answer.Read(WireJson.Default.CancelAnswer)?.ToOutcome() ?? CancelOutcome.Unavailable;
    }

    /// <inheritdoc/>
    public ValueTask<RevokeOutcome> RevokeAsync(
        LockKey key, FencingToken? token = null, CancellationToken cancellationToken = default) =>
        RevokeAsync(key, token, body: null, cancellationToken);

    /// <inheritdoc/>
    /// <remarks>Only the reason is sent; the server identifies the caller by its login.</remarks>
    public ValueTask<RevokeOutcome> RevokeAsync(
        LockKey key, FencingToken? token, RevokeNote note, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(note);
        var body = HttpSender.ContentOf(new RevokeBody { Reason = note.Reason }, WireJson.Default.RevokeBody);
        return RevokeAsync(key, token, body, cancellationToken);
    }

    private async ValueTask<RevokeOutcome> RevokeAsync(
        LockKey key, FencingToken? token, HttpContent? body, CancellationToken cancellationToken)
    {
        if (!await ReachesKeyAsync(key, cancellationToken).ConfigureAwait(false))
        {
            return RevokeOutcome.Unavailable;
        }

        var path = HttpSender.PathOf(key) + (token is { } named ? $"?token={named}" : "");
        var answer = await _calls.SendAsync(HttpMethod.Delete, path, body, _options.Timeout, cancellationToken)
            .ConfigureAwait(false);
        return ReadRevoke(key, answer);
    }

    private RevokeOutcome ReadRevoke(LockKey key, in HttpResult answer)
    {
        if (answer.Read(WireJson.Default.RevokeAnswer) is { Status: { Length: > 0 } } read)
        {
            return read.ToOutcome();
        }

        _log.NotRevoked(_calls.Server, key, answer.Explain());
        return RevokeOutcome.Unavailable;
    }

    private static RenewReply ReadRenew(in HttpResult answer)
    {
        if ((answer.ReadViolation() ?? answer.ReadRefusal()) is { } violation)
        {
            return new RenewReply(RenewOutcome.Rejected, Violation: violation);
        }

        return answer.Read(WireJson.Default.RenewAnswer) is { } read
            ? read.ToReply(answer.Sent)
            : new RenewReply(RenewOutcome.Unavailable, Cause: answer.Explain());
    }
}
