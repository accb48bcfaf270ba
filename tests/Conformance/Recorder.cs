using LockActors.Monitoring;
using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Conformance;

/// <summary>Writes down the calls that a case makes to lock services.</summary>
/// <param name="history">The history of the case.</param>
/// <param name="ordered">The service whose acquires are also checked for their order.</param>
internal sealed class Recorder(CaseHistory history, ILockService ordered)
{
    private readonly Dictionary<RequestId, Call> _requests = [];
    private readonly Dictionary<(LockKey, LeaseId), Call> _held = [];
    private readonly HashSet<(LockKey, LeaseId)> _releasing = [];

    /// <summary>A service that records its calls and passes them on.</summary>
    public ILockService Around(ILockService inner) =>
        Interposed.Before(inner, (method, args) => Pass(inner, method, args));

    private object? Pass(ILockService inner, string method, object?[] args) => (method, args) switch
    {
        (nameof(inner.AcquireAsync), [LockKey key, LockRequest request, CancellationToken cancel]) =>
            new ValueTask<AcquireReply>(AcquireAsync(inner, key, request, cancel)),
        (nameof(inner.RenewAsync), [LockKey key, LeaseId lease, TimeSpan ttl, CancellationToken cancel]) =>
            new ValueTask<RenewReply>(RenewAsync(key, lease, inner.RenewAsync(key, lease, ttl, cancel))),
        (nameof(inner.ConfirmAsync), [LockKey key, LeaseId lease, CancellationToken cancel]) =>
            new ValueTask<RenewReply>(RenewAsync(key, lease, inner.ConfirmAsync(key, lease, cancel))),
        (nameof(inner.RenewManyAsync), [IReadOnlyList<LeaseRenewal> renewals, CancellationToken cancel]) =>
            new ValueTask<IReadOnlyList<RenewReply>>(RenewManyAsync(renewals, inner.RenewManyAsync(renewals, cancel))),
        (nameof(inner.ReleaseAsync), [LockKey key, LeaseId lease, var hold, CancellationToken cancel]) =>
            new ValueTask<ReleaseReply>(ReleaseAsync(inner, key, lease, (RequestId?)hold, cancel)),
        (nameof(inner.CancelAsync), [LockKey key, RequestId request, CancellationToken cancel]) =>
            new ValueTask<CancelOutcome>(CancelAsync(inner, key, request, cancel)),
        (nameof(inner.GetAsync), [LockKey key, CancellationToken cancel]) =>
            new ValueTask<LockSnapshot>(GetAsync(inner, key, cancel)),
        (nameof(inner.RevokeAsync), [LockKey key, var token, CancellationToken cancel]) =>
            new ValueTask<RevokeOutcome>(
                RevokeAsync(key, token, () => inner.RevokeAsync(key, (FencingToken?)token, cancel))),
        (nameof(inner.RevokeAsync), [LockKey key, var token, RevokeNote note, CancellationToken cancel]) =>
            new ValueTask<RevokeOutcome>(
                RevokeAsync(key, token, () => inner.RevokeAsync(key, (FencingToken?)token, note, cancel))),
        _ => null,
    };

    private async Task<AcquireReply> AcquireAsync(
        ILockService inner, LockKey key, LockRequest request, CancellationToken cancel)
    {
        var call = history.Add(now => Ask(key, request, now));
        if (inner == ordered)
        {
            history.Note(_ => history.Order.NoteAcquire(call, request));
        }

        try
        {
            var reply = await inner.AcquireAsync(key, request, cancel).ConfigureAwait(false);
            history.Note(now => Answered(call, request, reply, now));
            return reply;
        }
        catch (OperationCanceledException)
        {
            history.Note(now => call.Freed = now + CaseHistory.LongestUndo);
            throw;
        }
    }

    private Call Ask(LockKey key, LockRequest request, TimeSpan now)
    {
        var isUpgrade = !request.Raises.IsNone;
        var client = isUpgrade ? _held.GetValueOrDefault((key, request.Raises))?.Client : null;
        var verb = isUpgrade ? Verb.Exclusive : Enum.Parse<Verb>($"{request.Mode}");
        return new(client ?? $"{request.Id}", key.Value ?? "", verb, now)
        {
            Permits = request.Permits,
            Limit = request.Limit,
            AllowsMixedLimits = request.AllowMixedLimits,
            Ttl = request.Ttl,
            Wait = request.Wait,
            MayPass = isUpgrade,
        };
    }

    private void Answered(Call call, LockRequest request, AcquireReply reply, TimeSpan now)
    {
        call.Answered = now;
        if (reply.Grant is { } grant)
        {
            Granted(call, request, grant, now);
        }
        else if (reply.Outcome == LockOutcome.Queued)
        {
            // It keeps its position, and may be granted the lock, without a call.
            call.Freed = TimeSpan.MaxValue;
            _requests[request.Id] = call;
        }
        else if (reply.Outcome is LockOutcome.Busy or LockOutcome.TimedOut)
        {
            call.Answer = Answer.No;
        }
    }

    private void Granted(Call call, LockRequest request, LockGrant grant, TimeSpan now)
    {
        if (_requests.GetValueOrDefault(request.Id) is { IsGrant: false } queued)
        {
            queued.Freed = now;
        }

        // A repeated request or a re-entry is the same hold; an upgrade is the next one.
        var before = _held.GetValueOrDefault((grant.Key, grant.LeaseId));
        if (before?.Token == grant.Token.Value)
        {
            return;
        }

        before?.End(now);
        before?.Freed = now;
        call.Answer = Answer.Yes;
        call.Token = grant.Token.Value;
        call.Tokens = grant.TokenBlock;
        call.Until = grant.ValidUntil;
        call.ValidFor = grant.ValidUntil - now;
        history.NoteExpiry(call, grant.ValidUntil, now + request.Ttl);
        _requests[request.Id] = call;
        _held[(grant.Key, grant.LeaseId)] = call;
    }

    private async Task<RenewReply> RenewAsync(LockKey key, LeaseId lease, ValueTask<RenewReply> renewal)
    {
        var reply = await renewal.ConfigureAwait(false);
        history.Note(now => Renewed(key, lease, reply, now));
        return reply;
    }

    private async Task<IReadOnlyList<RenewReply>> RenewManyAsync(
        IReadOnlyList<LeaseRenewal> renewals, ValueTask<IReadOnlyList<RenewReply>> answers)
    {
        var replies = await answers.ConfigureAwait(false);
        foreach (var ((key, lease, _), reply) in renewals.Zip(replies))
        {
            history.Note(now => Renewed(key, lease, reply, now));
        }

        return replies;
    }

    private void Renewed(LockKey key, LeaseId lease, RenewReply reply, TimeSpan now)
    {
        if (reply.Outcome == RenewOutcome.Renewed && _held.TryGetValue((key, lease), out var call))
        {
            // The holder has let go when it sends a release, whatever a renewal answers after that.
            call.Until = _releasing.Contains((key, lease)) ? call.Until : reply.ValidUntil;
            history.NoteExpiry(call, reply.ValidUntil, now + reply.ValidFor);
        }
    }

    private async Task<ReleaseReply> ReleaseAsync(
        ILockService inner, LockKey key, LeaseId lease, RequestId? hold, CancellationToken cancel)
    {
        Call? call = null;
        history.Note(now =>
        {
            call = _held.GetValueOrDefault((key, lease));
            call?.End(now);
            _releasing.Add((key, lease));
        });
        try
        {
            var reply = await inner.ReleaseAsync(key, lease, hold, cancel).ConfigureAwait(false);
            if (call is not null && reply is { Outcome: ReleaseOutcome.Released, HoldsLeft: 0 })
            {
                history.Note(now => Free(call, (key, lease), now));
            }

            return reply;
        }
        finally
        {
            history.Note(_ => _releasing.Remove((key, lease)));
        }
    }

    /// <summary>A renewal that the release overtook must not bring the hold back.</summary>
    private void Free(Call call, (LockKey, LeaseId) lease, TimeSpan now)
    {
        _held.Remove(lease);
        call.End(now);
        history.NoteReleased(call, now);
    }

    private async Task<CancelOutcome> CancelAsync(
        ILockService inner, LockKey key, RequestId request, CancellationToken cancel)
    {
        Call? call = null;
        history.Note(now =>
        {
            call = _requests.GetValueOrDefault(request);
            call?.End(now);
        });
        var outcome = await inner.CancelAsync(key, request, cancel).ConfigureAwait(false);
        if (call is not null && outcome == CancelOutcome.Cancelled)
        {
            history.Note(now => history.NoteReleased(call, now));
        }

        return outcome;
    }

    private async Task<LockSnapshot> GetAsync(ILockService inner, LockKey key, CancellationToken cancel)
    {
        var call = history.Add(now => new("operator", key.Value ?? "", Verb.Get, now));
        var shown = await inner.GetAsync(key, cancel).ConfigureAwait(false);
        history.Note(now =>
        {
            call.Answered = now;
            call.Answer = shown.State == LockState.Free ? Answer.No : Answer.Yes;
            call.Token = shown.Holder?.Token.Value;
            history.Order.NoteSnapshot(shown, now);
        });
        return shown;
    }

    private async Task<RevokeOutcome> RevokeAsync(LockKey key, object? token, Func<ValueTask<RevokeOutcome>> revoke)
    {
        var call = history.Add(
            now => new("operator", key.Value, Verb.Revoke, now) { Answer = Answer.Yes, Until = now });
        var outcome = await revoke().ConfigureAwait(false);
        history.Note(now =>
        {
            call.Answered = now;
            call.Token = outcome == RevokeOutcome.Revoked ? (token as FencingToken?)?.Value : null;
        });
        return outcome;
    }
}
