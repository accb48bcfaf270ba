using LockActors.Wire;

namespace LockActors.Client.Http;

/// <summary>Sends the reports of a <see cref="WaitReporter"/> to a lock server, and pauses if the server does not take
/// them. Reports that are due together, or while a request is in flight, share the next request.</summary>
internal sealed class HttpSummarySender(HttpSender calls, HttpLockOptions options, TimeProvider time)
{
    private const int Ok = 200;
    private const int TooManyRequests = 429;
    private const int BadGateway = 502;

    private readonly ReportSupport _server = new(time);
    private readonly Lock _gate = new();
    private List<Queued> _queued = [];
    private bool _isSending;

    /// <summary>Whether reports may share a request. The application's own handler may add data to each request that
    /// depends on its key.</summary>
    private bool MayBatch => options.CreateHandler is null && _server.TakesBatches;

    /// <inheritdoc cref="WaitReport.Sender"/>
    public Task<bool>[] Send(WaitReport[] reports)
    {
        var queued = Array.ConvertAll(reports, static report => new Queued(report));
        bool wasSending;
        lock (_gate)
        {
            _queued.AddRange(queued);
            wasSending = Interlocked.Exchange(ref _isSending, true);
        }

        _ = wasSending ? null : KeepSendingAsync().Observed();
        return Array.ConvertAll(queued, static each => each.Done.Task);
    }

    private async Task KeepSendingAsync()
    {
        while (TakeQueued() is [_, ..] round)
        {
            // Only a client that is disposed of fails here.
            await SendAsync(round).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            round.ForEach(static each => each.Done.TrySetResult(true));
        }
    }

    private List<Queued> TakeQueued()
    {
        lock (_gate)
        {
            var round = _queued;
            _queued = [];
            _isSending = round.Count > 0;
            return round;
        }
    }

    private async Task SendAsync(List<Queued> round)
    {
        if (MayBatch && round.FindAll(IsDue) is { Count: > 1 } several)
        {
            await Task.WhenAll(several.Chunk(BatchBody.MaxCount).Select(SendBatchAsync)).ConfigureAwait(false);
        }

        while (_server.IsUnproven && round.Find(IsDue) is { } next)
        {
            if (!await SendAloneAsync(next).ConfigureAwait(false))
            {
                round.ForEach(static each => each.Done.TrySetResult(false));
            }
        }

        await Task.WhenAll(round.FindAll(IsDue).Select(SendAloneAsync)).ConfigureAwait(false);
    }

    private bool IsDue(Queued each) => !each.Done.Task.IsCompleted && _server.Takes(each.Report.Summary);

    private async Task SendBatchAsync(Queued[] batch)
    {
        var body = new BatchBody { Calls = Array.ConvertAll(batch, static each => each.ToCall()) };
        var answer = await calls.ReportAsync("/v1/batch", body, WireJson.Default.BatchBody, options.Timeout, ReadAsync)
            .ConfigureAwait(false);
        if (answer.Status is 0 or >= BadGateway)
        {
            Array.ForEach(batch, static each => each.Done.TrySetResult(false));
        }
        else if (Array.Exists(batch, static each => !each.Done.Task.IsCompleted))
        {
            _server.OnBatchRefused();
        }

        async Task ReadAsync(Stream lines, TimeSpan sent, CancellationToken cancellationToken)
        {
            await foreach (var reply in BatchReplyReader.ReadAsync(lines, cancellationToken).ConfigureAwait(false))
            {
                if (reply.Call >= 0 && reply.Call < batch.Length)
                {
                    OnAnswer(batch[reply.Call], new(sent, reply.Status, []) { Part = reply });
                }
            }
        }
    }

    private async Task<bool> SendAloneAsync(Queued each)
    {
        var body = WaitsBody.Of(each.Report.Summary);
        return OnAnswer(
            each,
            await calls.ReportAsync(each.Report.Key, "waits", body, WireJson.Default.WaitsBody, options.Timeout)
                .ConfigureAwait(false));
    }

    /// <returns>False after an outage.</returns>
    private bool OnAnswer(Queued each, in HttpResult answer)
    {
        var isOutage = answer is { IsTransient: true, Status: not TooManyRequests };
        if (answer.Status == Ok && answer.Read(WireJson.Default.WaitsAnswer)?.Status == WireStatus.Noted)
        {
            _server.OnAccepted();
        }
        else if (!isOutage && answer.Read(WireJson.Default.WireProblem)?.Field != "key")
        {
            // Only a refusal of this key says nothing about the reports of other keys.
            _server.OnRefused(each.Report.Summary);
        }

        each.Done.TrySetResult(!isOutage);
        return !isOutage;
    }

    private sealed class Queued(WaitReport report)
    {
        public WaitReport Report => report;

        public TaskCompletionSource<bool> Done { get; } = new();

        public BatchCall ToCall() => new() { Key = report.Key.Value, Waits = WaitsBody.Of(report.Summary) };
    }
}
