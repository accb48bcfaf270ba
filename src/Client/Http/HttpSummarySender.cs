using LockActors.Monitoring;
using LockActors.Wire;

namespace LockActors.Client.Http;

/// <summary>Sends a <see cref="CallerSummary"/> to a lock server, and pauses if the server does not take them.
/// </summary>
internal sealed class HttpSummarySender(HttpSender calls, HttpLockOptions options, TimeProvider time)
    : ICallerSummaryRecorder
{
    private const int Ok = 200;
    private const int TooManyRequests = 429;

    private readonly SuspendableFeature _waitsEndpoint = new(time);
    private readonly Lock _gate = new();

    /// <summary>The last of the summaries that are sent one after another.</summary>
    private Task _last = Task.CompletedTask;

    private volatile bool _wasAccepted;

    /// <remarks>A server of release 0.7 counts each summary against the API key's rate limit. So they go one at a time
    /// until one is accepted, and such a server gets only the first.</remarks>
    public ValueTask<bool> RecordAsync(LockKey key, CallerSummary summary)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var previous = Task.CompletedTask;
        lock (_gate)
        {
            if (!_wasAccepted)
            {
                (previous, _last) = (_last, done.Task);
            }
        }

        return SendAfterAsync(previous, done, key, summary);
    }

    private async ValueTask<bool> SendAfterAsync(
        Task previous, TaskCompletionSource done, LockKey key, CallerSummary summary)
    {
        try
        {
            await previous.ConfigureAwait(false);
            return !_waitsEndpoint.IsAvailable || await SendAsync(key, summary).ConfigureAwait(false);
        }
        finally
        {
            done.SetResult();
        }
    }

    private async ValueTask<bool> SendAsync(LockKey key, CallerSummary summary)
    {
        var answer = await calls.ReportAsync(
            key, "waits", WaitsBody.Of(summary), WireJson.Default.WaitsBody, options.Timeout).ConfigureAwait(false);
        if (answer.Status == Ok && answer.Read(WireJson.Default.WaitsAnswer)?.Status == WireStatus.Noted)
        {
            _wasAccepted = true;
        }
        else if (answer is { IsTransient: true, Status: not TooManyRequests })
        {
            return false;
        }
        else if (answer.Read(WireJson.Default.WireProblem)?.Field != "key")
        {
            // Only a refusal of this key says nothing about the summaries of other keys.
            _wasAccepted = false;
            _waitsEndpoint.Suspend();
        }

        return true;
    }
}
