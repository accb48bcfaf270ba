using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using LockActors.Wire;

namespace LockActors.Client.Http;

/// <summary>Sends acquires and releases, and combines concurrent ones into a batch request. No call waits for a batch
/// to fill: a batch contains the calls made before a thread was free to send it.</summary>
/// <param name="calls">Sends single requests.</param>
/// <param name="options">Provides the timeout. Batching is off if the application has its own handler, which may add
/// call-specific data to each request.</param>
internal sealed class HttpBatcher(HttpSender calls, HttpLockOptions options, TimeProvider time) : IThreadPoolWorkItem
{
    private const int Ok = 200;
    private const int Accepted = 202;
    private const int TooManyRequests = 429;
    private const int BadGateway = 502;

    private readonly bool _isAllowed = options.CreateHandler is null;
    private readonly SuspendableFeature _batches = new(time);
    private readonly ConcurrentQueue<QueuedCall> _queued = new();
    private int _inFlight;
    private int _isSending;

    /// <summary>Sends a call and waits for its response.</summary>
    /// <param name="held">The long-poll timeout of an acquire.</param>
    /// <param name="slot">The slot of an acquire, which is freed with the server's first answer.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<HttpResult> SendAsync(
        LockKey key, BatchCall call, TimeSpan held, AcquireGate.Slot? slot, CancellationToken cancellationToken)
    {
        var isOnlyOne = Interlocked.Increment(ref _inFlight) == 1;
        try
        {
            // A batch does not long-poll, so a request that was queued is repeated as a single request.
            var queued = !isOnlyOne && MayBatch() ? new QueuedCall(call) : null;
            if (queued is not null
                && await AddToBatchAsync(queued, cancellationToken).ConfigureAwait(false) is { } answer)
            {
                slot?.End(EndingOf(answer, isLongPoll: false));
                slot = null;
                if (answer.Status != Accepted || held <= TimeSpan.Zero)
                {
                    return answer;
                }
            }

            var alone = await PostAsync(key, call, held, cancellationToken).ConfigureAwait(false);
            slot?.End(EndingOf(alone, isLongPoll: held > TimeSpan.Zero));
            slot = null;
            return queued is { WasSent: true } ? alone with { WasResent = true } : alone;
        }
        finally
        {
            slot?.End(LimitedCallOutcome.Unanswered);
            Interlocked.Decrement(ref _inFlight);
        }
    }

    /// <summary>Sends the calls queued so far.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        Volatile.Write(ref _isSending, 0);
        var batch = new List<QueuedCall>();
        while (_queued.TryDequeue(out var call))
        {
            batch.Add(call);
            if (batch.Count == BatchBody.MaxCount)
            {
                _ = SendAsync(batch);
                batch = [];
            }
        }

        if (batch.Count == 1)
        {
            batch[0].Answer.SetResult(null);
        }
        else if (batch.Count > 1)
        {
            _ = SendAsync(batch);
        }
    }

    private static LimitedCallOutcome EndingOf(in HttpResult result, bool isLongPoll) => result switch
    {
        { IsTransient: true } => LimitedCallOutcome.Unanswered,
        { Status: Ok } when !isLongPoll => LimitedCallOutcome.Answered,
        _ => LimitedCallOutcome.MayHaveWaited,
    };

    /// <summary>Whether a call may be batched. A call whose trace is recorded is sent alone, so that the trace includes
    /// the server's span.</summary>
    private bool MayBatch() => _isAllowed && Activity.Current is not { Recorded: true } && _batches.IsAvailable;

    private ValueTask<HttpResult> PostAsync(
        LockKey key, BatchCall call, TimeSpan held, CancellationToken cancellationToken)
    {
        var limit = held + options.Timeout;
        return call.Acquire is { } acquire
            ? calls.PostAsync(key, "acquire", acquire, WireJson.Default.AcquireBody, limit, cancellationToken)
            : calls.PostAsync(key, "release", call.Release!, WireJson.Default.ReleaseBody, limit, cancellationToken);
    }

    /// <summary>Adds a call to the next batch. Returns its response, or null if it must be sent alone.</summary>
    private Task<HttpResult?> AddToBatchAsync(QueuedCall queued, CancellationToken cancellationToken)
    {
        _queued.Enqueue(queued);
        if (Interlocked.Exchange(ref _isSending, 1) == 0)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        return queued.Answer.Task.WaitAsync(cancellationToken);
    }

    private async Task SendAsync(List<QueuedCall> batch)
    {
        try
        {
            batch.ForEach(static queued => queued.WasSent = true);
            var body = new BatchBody { Calls = batch.ConvertAll(static queued => queued.Call) };
            var answer = await calls.PostAsync(
                "/v1/batch", body, WireJson.Default.BatchBody, options.Timeout, ReadAsync).ConfigureAwait(false);
            if (batch.TrueForAll(static queued => queued.Answer.Task.IsCompleted))
            {
                return;
            }

            // A server may lack the batch route, and a proxy in front of it may return anything. Repeating a call is
            // safe, because it carries its request id.
            var isTransient = answer.Status is 0 or TooManyRequests or >= BadGateway;
            if (!isTransient)
            {
                _batches.Suspend();
            }

            batch.ForEach(queued => queued.Answer.TrySetResult(isTransient ? answer : null));
        }
        catch (Exception)
        {
            // For example, the client was disposed. Each call gets the error again when it is sent alone.
            batch.ForEach(static queued => queued.Answer.TrySetResult(null));
        }

        async Task ReadAsync(Stream lines, TimeSpan sent, CancellationToken cancellationToken)
        {
            await foreach (var reply in BatchReplyReader.ReadAsync(lines, cancellationToken).ConfigureAwait(false))
            {
                if (reply.Call >= 0 && reply.Call < batch.Count)
                {
                    var part = new HttpResult(sent, reply.Status, []) { Part = reply };
                    batch[reply.Call].Answer.TrySetResult(calls.Note(part));
                }
            }
        }
    }

    private sealed class QueuedCall(BatchCall call)
    {
        public BatchCall Call => call;

        public bool WasSent { get; set; }

        public TaskCompletionSource<HttpResult?> Answer { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
