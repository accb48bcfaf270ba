using System.Runtime.CompilerServices;
using LockActors.Monitoring;
using LockActors.Wire;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Http;

/// <summary>An acquire over HTTP. Each attempt is one long poll, which the server holds open while the request is
/// queued.</summary>
internal sealed partial class HttpAcquire(
    HttpLockService service,
    HttpSender calls,
    HttpBatcher batches,
    HttpLockOptions options,
    ILogger log,
    LockKey key,
    LockRequest request,
    TimeProvider time) : PendingAcquire(service, key, request, time)
{
    private readonly AcquireGate _gate = service.NewAcquires;
    private HttpResult _last;
    private bool _wasSent;
    private bool _wasQueued;
    private bool _isShed;
    private bool _reported;

    protected override TimeSpan MaxAttemptTime => options.HoldFor;

    protected override RetryBackoff Pauses => new(options.ShortestRetry, options.LongestRetry);

    // A process that exits right after cancelling, as lockctl does, would abort a cancellation in the background.
    protected override bool UndoesBeforeItThrows => true;

    protected override bool MayTryAgain => !_isShed && _last.IsTransient;

    protected override bool MayHaveLeftSomething => _wasSent;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    protected override async ValueTask<AcquireReply> AttemptAsync(
        AcquireAttemptTiming times, CancellationToken cancellationToken)
    {
        var slot = _wasQueued ? null : _gate.TryEnter();
        if (slot is null && !_wasQueued)
        {
            var start = Time.Monotonic();
            slot = await _gate.EnterAsync(AcquireGate.PatienceOf(Request, times.WaitedFor), cancellationToken)
                .ConfigureAwait(false);
            _isShed = slot is null;
            if (_isShed)
            {
                return AcquireGate.Overloaded;
            }

            var elapsed = times.WaitedFor - Request.WaitedFor + (Time.Monotonic() - start);
            times = times with { WaitedFor = AcquireSchedule.WaitedFor(Request, elapsed) };
        }

        _wasSent = true;
        var held = times.Hold > TimeSpan.Zero ? times.Hold : TimeSpan.Zero;
        var body = AcquireBody.Of(Request with { WaitedFor = times.WaitedFor, Hold = times.Hold });
        _last = await PostAsync(calls.HolderNames.Adapt(body), slot).ConfigureAwait(false);
        if (calls.HolderNames.RetryAfter(_last, body) is { } retry)
        {
            _last = await PostAsync(retry, null).ConfigureAwait(false);
        }

        if ((_last.ReadViolation() ?? _last.ReadRefusal()) is { } violation)
        {
            return AcquireReply.Reject(violation);
        }

        var answer = _last.Read(WireJson.Default.AcquireAnswer);
        _wasQueued |= answer?.Status == WireStatus.Queued;

        return answer is { Status: WireStatus.Granted, Key: { } locked } && locked != Key.Value
            ? await GiveBackAsync(locked, answer.LeaseId).ConfigureAwait(false)
            : answer?.ToReply(Key, _last.Sent)
                ?? new AcquireReply(LockOutcome.Unavailable, Cause: _last.Explain());

        ValueTask<HttpResult> PostAsync(AcquireBody sent, AcquireGate.Slot? slot) => batches.SendAsync(
            Key, new() { Key = Key.Value, Acquire = sent }, held, slot, cancellationToken);
    }

    protected override void OnUnavailable(bool again)
    {
        if (_isShed)
        {
            // The caller is told, and a log entry for each of thousands would add to the load.
            return;
        }

        if (!_last.IsTransient)
        {
            log.NotALockServer(calls.Server, Key, _last.Explain());
        }
        else if (!again)
        {
            log.GivenUp(calls.Server, Key, _last.Explain());
        }
        else if (!_reported)
        {
            log.TryingAgain(calls.Server, Key, _last.Explain());
        }

        _reported = true;
    }

    /// <summary>Counts a request that this client has shed, or whose connection failed. The server counts the
    /// failures that it answers with, even if the answer is too late.</summary>
    protected override void OnFailed(in AcquireReply reply)
    {
        var waited = TotalWait;
        var isRepeated = Request.OutlivesCall && waited < Request.Wait;
        if ((_isShed || _last.IsConnectionFailure) && !isRepeated)
        {
            ((ILocalWaitRecorder)Service).Record(
                new(Key, Request.Holder, Request.Mode, LockEventKind.Unknown, Request.WaitedLocally + waited)
                {
                    Failure = _isShed ? FailureKind.Overloaded : FailureKind.SiloUnavailable,
                });
        }
    }

    protected override void OnNotUndone() => log.NotUndone(calls.Server, Key, Request.Id);
}
