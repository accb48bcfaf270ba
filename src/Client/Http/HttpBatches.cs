using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using LockActors.Wire;

namespace LockActors.Client.Http;

/// <summary>Sends acquires and releases, and in one request what is made at the same moment. No call waits until others
/// come: it takes along what was made before a thread was free to send it.</summary>
/// <param name="calls">Sends single requests.</param>
/// <param name="options">How long an answer may take, and whether the application has a handler of its own: what that
/// adds to a request may be of the call that it sends, so each goes by itself.</param>
/// <param name="time">The clocks.</param>
internal sealed class HttpBatches(HttpCalls calls, HttpLockOptions options, TimeProvider time) : IThreadPoolWorkItem
{
    private const int Accepted = 202;
    private const int TooManyRequests = 429;
    private const int BadGateway = 502;

    private readonly bool _isAllowed = options.CreateHandler is null;
    private readonly PeerFeature _batches = new(time);
    private readonly ConcurrentQueue<Made> _made = new();
    private int _underWay;
    private int _isSending;

    /// <summary>Sends a call, and waits for its answer.</summary>
    /// <param name="key">The lock.</param>
    /// <param name="call">The call.</param>
    /// <param name="held">How long the server may hold an acquire open.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<HttpAnswer> SendAsync(
        LockKey key, BatchCall call, TimeSpan held, CancellationToken cancellationToken)
    {
        var isOnlyOne = Interlocked.Increment(ref _underWay) == 1;
        try
        {
            // A batch is not held open, so a request that has to wait for its turn does so by itself.
            if (!isOnlyOne && MayGather()
                && await GatherAsync(call, cancellationToken).ConfigureAwait(false) is { } answer
                && (answer.Status != Accepted || held <= TimeSpan.Zero))
            {
                return answer;
            }

            return await PostAsync(key, call, held, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _underWay);
        }
    }

    /// <summary>Sends what was made until now.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        Volatile.Write(ref _isSending, 0);
        var batch = new List<Made>();
        while (_made.TryDequeue(out var call))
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

    /// <summary>Whether a call may go with others. One whose trace is recorded goes by itself, or the server's part
    /// would be missing there.</summary>
    private bool MayGather() => _isAllowed && Activity.Current is not { Recorded: true } && _batches.MayBeThere;

    private ValueTask<HttpAnswer> PostAsync(
        LockKey key, BatchCall call, TimeSpan held, CancellationToken cancellationToken)
    {
        var limit = held + options.Timeout;
        return call.Acquire is { } acquire
            ? calls.PostAsync(key, "acquire", acquire, WireJson.Default.AcquireBody, limit, cancellationToken)
            : calls.PostAsync(key, "release", call.Release!, WireJson.Default.ReleaseBody, limit, cancellationToken);
    }

    /// <summary>The answer to a call that went with others; null when it has to be sent by itself.</summary>
    private Task<HttpAnswer?> GatherAsync(BatchCall call, CancellationToken cancellationToken)
    {
        var made = new Made(call);
        _made.Enqueue(made);
        if (Interlocked.Exchange(ref _isSending, 1) == 0)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        return made.Answer.Task.WaitAsync(cancellationToken);
    }

    private async Task SendAsync(List<Made> batch)
    {
        try
        {
            var body = new BatchBody { Calls = batch.ConvertAll(static made => made.Call) };
            var answer = await calls.PostAsync(
                "/v1/batch", body, WireJson.Default.BatchBody, options.Timeout, ReadAsync).ConfigureAwait(false);
            if (batch.TrueForAll(static made => made.Answer.Task.IsCompleted))
            {
                return;
            }

            // A server of an earlier release has no batches, and what stands before it may answer anything. To repeat a
            // call is safe, because it names its request.
            var mayPass = answer.Status is 0 or TooManyRequests or >= BadGateway;
            if (!mayPass)
            {
                _batches.IsMissing();
            }

            batch.ForEach(made => made.Answer.TrySetResult(mayPass ? answer : null));
        }
        catch (Exception)
        {
            // Such as that this client is disposed of: each call finds that out by itself.
            batch.ForEach(static made => made.Answer.TrySetResult(null));
        }

        async Task ReadAsync(Stream lines, TimeSpan sent, CancellationToken cancellationToken)
        {
            await foreach (var reply in BatchReplies.ReadAsync(lines, cancellationToken).ConfigureAwait(false))
            {
                if (reply.Call >= 0 && reply.Call < batch.Count)
                {
                    var part = new HttpAnswer(sent, reply.Status, []) { Part = reply };
                    batch[reply.Call].Answer.TrySetResult(calls.Note(part));
                }
            }
        }
    }

    private sealed class Made(BatchCall call)
    {
        public BatchCall Call => call;

        public TaskCompletionSource<HttpAnswer?> Answer { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
