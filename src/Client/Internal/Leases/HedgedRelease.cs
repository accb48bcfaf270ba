namespace LockActors.Client;

/// <summary>The open attempts of one release. A call to a silo that hangs is never answered, although its successor
/// would answer at once. An attempt is therefore repeated while it is open, and any of them may answer.</summary>
/// <param name="first">The first attempt, unless it completed synchronously.</param>
/// <param name="begun">When the first attempt was made.</param>
internal sealed class HedgedRelease(ClientRuntime runtime, LeaseHold hold, Task<ReleaseReply>? first, TimeSpan begun)
{
    private const int RepeatAfterPart = 10;

    private readonly Lock _gate = new();
    private readonly List<Task<ReleaseReply>> _attempts = first is null ? [] : [first];

    /// <summary>Makes attempts until one completes, and returns its reply. A final reply that an earlier attempt has
    /// received meanwhile takes precedence.</summary>
    public async Task<ReleaseReply> NextReplyAsync()
    {
        var timeout = runtime.BestEffortRetry.Timeout;
        var interval = TimeSpan.FromMilliseconds(Math.Max(1, timeout.TotalMilliseconds / RepeatAfterPart));
        Task<Task<ReleaseReply>> any;
        do
        {
            any = AddAttempt(hold.ReleaseAsync(runtime.Service).AsTask());
            await ((Task)any).WaitAsync(interval, runtime.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!any.IsCompleted && runtime.Time.Monotonic() < begun + timeout);

        return await (await any.ConfigureAwait(false)).ConfigureAwait(false);
    }

    private Task<Task<ReleaseReply>> AddAttempt(Task<ReleaseReply> attempt)
    {
        BackgroundWork.Watch(attempt, static _ => { });
        lock (_gate)
        {
            _attempts.RemoveAll(
                static old => old.IsCompleted && !(old.IsCompletedSuccessfully && LeaseRelease.IsFinal(old.Result)));
            _attempts.Add(attempt);
            return Task.WhenAny(_attempts);
        }
    }
}
