using LockActors.Cli.Backends;

namespace LockActors.Cli.Commands;

/// <summary>Reports progress while a command waits for a lock. It says once why no lock can be granted, for example
/// that the lease store is unreachable. On a terminal it also shows the queue position and the elapsed time. It does
/// not affect the request.</summary>
internal sealed class WaitProgress : IDisposable
{
    private const string Clear = "\r\u001b[K";
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StoreStep = TimeSpan.FromSeconds(5);

    private readonly Session _session;
    private readonly string _backend;
    private readonly IWaitDiagnoser _diagnoser;
    private readonly CancellationTokenSource _end = new();
    private readonly Lock _gate = new();
    private bool _shown;
    private bool _ended;

    private WaitProgress(Session session, ILockBackend backend)
    {
        _session = session;
        _backend = backend.Name;
        _diagnoser = backend.CreateDiagnoser();
    }

    /// <summary>Starts reporting.</summary>
    /// <param name="key">Returns the lock that is currently awaited.</param>
    /// <param name="wait">The remaining wait time.</param>
    public static WaitProgress Begin(
        Session session, ILockBackend backend, Func<LockKey> key, HolderName holder, TimeSpan wait)
    {
        var progress = new WaitProgress(session, backend);
        _ = progress.PollAsync(key, holder.Value, wait);
        return progress;
    }

    /// <summary>Formats the progress line for an awaited lock.</summary>
    public static string Describe(LockSnapshot found, string name, TimeSpan waited)
    {
        var position = found.Waiters.FirstOrDefault(waiter => waiter.Name == name)?.Position;
        var queue = position is null ? "waiting" : $"place {position} of {found.WaiterCount}";
        var holder = found.Holder is { } held
            ? $", held by {DisplayText.Name(held.Name)} for {DurationText.Show(held.HeldFor)}"
            : "";
        return $"lock '{found.Key}': {queue}, {DurationText.Show(waited)}{holder}";
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _ended = true;
            Hide_NeedsLock();
        }

        _end.Cancel();
        _end.Dispose();
        _diagnoser.Dispose();
    }

    private async Task PollAsync(Func<LockKey> key, string name, TimeSpan wait)
    {
        var time = _session.Time;
        var end = _end.Token;
        var isTerminal = _session.IsErrorTerminal;
        var period = isTerminal ? Step : StoreStep;
        var pollsPerStoreCheck = (int)(StoreStep / period);
        var begun = time.GetTimestamp();
        var isStoreReported = false;
        using var timer = new PeriodicTimer(Step, time);
        try
        {
            for (var poll = 0; isTerminal || !isStoreReported; poll++)
            {
                await timer.WaitForNextTickAsync(end).ConfigureAwait(false);
                timer.Period = period;
                var (found, suspectsStore) = await _diagnoser.ReadAsync(key(), end).ConfigureAwait(false);
                if (isTerminal && found is not null)
                {
                    Show(Describe(found, name, time.GetElapsedTime(begun)));
                }

                // Read the lock first, because the readiness check attempts a write in the store.
                if (!isStoreReported && poll % pollsPerStoreCheck == 0 && suspectsStore
                    && await _diagnoser.WhyNotReadyAsync(end).ConfigureAwait(false) is { } why)
                {
                    isStoreReported = true;
                    SayNotReady(why, wait - time.GetElapsedTime(begun));
                }
            }
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // The wait is over.
        }
        catch (Exception error) when (error is ArgumentException or NullReferenceException)
        {
            // The response is not a lock server's. The lock request reports that itself.
        }
    }

    private void SayNotReady(string why, TimeSpan left)
    {
        lock (_gate)
        {
            if (!_ended)
            {
                Hide_NeedsLock();
                _session.Say($"{_backend} is not ready: {why}; {DurationText.Retrying(left)}");
            }
        }
    }

    private void Show(string line)
    {
        lock (_gate)
        {
            if (!_ended)
            {
                _shown = true;
                _session.Error.Write(Clear + DisplayText.Line(line));
            }
        }
    }

    /// <summary>Clears the progress line, to make room for a permanent message.</summary>
    private void Hide_NeedsLock()
    {
        if (_shown)
        {
            _shown = false;
            _session.Error.Write(Clear);
        }
    }
}
