using LockActors.TestKit;
using LockActors.TestKit.Histories;

namespace LockActors.Conformance;

/// <summary>Writes down the calls that a case makes to its service.</summary>
internal sealed class Recorder
{
    private readonly Lock _gate = new();
    private readonly List<Call> _calls = [];
    private readonly Dictionary<RequestId, Call> _requests = [];
    private readonly Dictionary<(LockKey, LeaseId), Call> _held = [];
    private readonly ILockService _inner;
    private readonly Stamps _stamps;

    public Recorder(ServiceUnderTest subject)
    {
        (_inner, _stamps) = (subject.Service, new Stamps(subject.Time.Monotonic));
        Service = Interposed.Before(_inner, Pass);
    }

    public ILockService Service { get; }

    public void Check() => Note(_ => HistoryChecker.Require(_calls));

    private object? Pass(string method, object?[] args)
    {
        switch (method, args)
        {
            case (nameof(Service.AcquireAsync), [LockKey key, LockRequest request, CancellationToken cancel]):
                return new ValueTask<AcquireReply>(AcquireAsync(key, request, cancel));
            case (nameof(Service.RenewAsync), [LockKey key, LeaseId lease, TimeSpan ttl, CancellationToken cancel]):
                return new ValueTask<RenewReply>(RenewAsync(key, lease, ttl, cancel));
            case (nameof(Service.ReleaseAsync), [LockKey key, LeaseId lease, ..]):
                Note(now => _held.GetValueOrDefault((key, lease))?.End(now));
                break;
            case (nameof(Service.CancelAsync), [_, RequestId request, _]):
                Note(now => _requests.GetValueOrDefault(request)?.End(now));
                break;
            case (nameof(Service.RevokeAsync), [LockKey key, ..]):
                Note(now => _calls.Add(
                    new("operator", key.Value, Verb.Revoke, now) { Answer = Answer.Yes, Until = now }));
                break;
        }

        return null;
    }

    private async Task<AcquireReply> AcquireAsync(LockKey key, LockRequest request, CancellationToken cancel)
    {
        var asked = TimeSpan.Zero;
        Note(now => asked = now);
        var reply = await _inner.AcquireAsync(key, request, cancel).ConfigureAwait(false);
        if (reply.Grant is { } grant)
        {
            Note(now => Granted(request, grant, asked, now));
        }

        return reply;
    }

    private void Granted(LockRequest request, LockGrant grant, TimeSpan asked, TimeSpan now)
    {
        // A repeated request or a re-entry is the same hold; an upgrade is the next one.
        var before = _held.GetValueOrDefault((grant.Key, grant.LeaseId));
        if (before?.Token == grant.Token.Value)
        {
            return;
        }

        before?.End(now);
        var verb = request.Raises.IsNone ? Enum.Parse<Verb>($"{request.Mode}") : Verb.Exclusive;
        var call = new Call($"{request.Id}", grant.Key.Value, verb, asked)
        {
            Permits = request.Permits,
            Limit = request.Limit,
            Ttl = request.Ttl,
            Answered = now,
            Answer = Answer.Yes,
            Token = grant.Token.Value,
            Tokens = grant.TokenBlock,
            Until = grant.ValidUntil,
            ValidFor = grant.ValidUntil - now,
        };
        _calls.Add(_requests[request.Id] = _held[(grant.Key, grant.LeaseId)] = call);
    }

    private async Task<RenewReply> RenewAsync(LockKey key, LeaseId lease, TimeSpan ttl, CancellationToken cancel)
    {
        var reply = await _inner.RenewAsync(key, lease, ttl, cancel).ConfigureAwait(false);
        if (reply.Outcome == RenewOutcome.Renewed)
        {
            Note(_ => _held.GetValueOrDefault((key, lease))?.Until = reply.ValidUntil);
        }

        return reply;
    }

    private void Note(Action<TimeSpan> note)
    {
        lock (_gate)
        {
            note(_stamps.Next());
        }
    }
}
