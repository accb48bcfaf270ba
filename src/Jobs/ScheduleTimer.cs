namespace LockActors.Jobs;

/// <summary>Waits for the occurrences of a schedule, allowing for changes of the wall clock.</summary>
/// <param name="start">The current time. Only later occurrences are awaited.</param>
internal sealed class ScheduleTimer(JobSchedule schedule, DateTimeOffset start, TimeProvider time)
{
    /// <summary>Timers ignore changes of the wall clock, so it is read at least this often.</summary>
    private static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(10);

    /// <summary>A timer that is started this long after the clock was read would fire too late.</summary>
    private static readonly TimeSpan StaleReading = TimeSpan.FromMilliseconds(100);

    private const int MostCounted = 100_000;

    private DateTimeOffset _lastRead = start;
    private long _lastReadAt = time.GetTimestamp();

    /// <summary>The next occurrence.</summary>
    public DateTimeOffset Next { get; private set; } = schedule.After(start);

    /// <summary>The last occurrence up to now, if there was one in the last 36 hours.</summary>
    public DateTimeOffset? Previous()
    {
        // A schedule can only be read forwards, and a frequent one has many occurrences in a day.
        for (var within = TimeSpan.FromSeconds(1); within < TimeSpan.FromDays(2); within *= 2)
        {
            if (schedule.After(_lastRead - within) is var first && first <= _lastRead)
            {
                return Take(first, _lastRead).Last;
            }
        }

        return null;
    }

    /// <summary>Waits until an occurrence is due. There are several if the process was paused, or the clock was set
    /// forward.</summary>
    public async Task<DueOccurrences> WaitAsync(Action<DateTimeOffset> onPlanned, CancellationToken stoppingToken)
    {
        while (true)
        {
            var now = time.GetUtcNow();
            var elapsed = time.GetElapsedTime(_lastReadAt);
            if (now < _lastRead)
            {
                // The clock was set back, at some moment since it was last read.
                Next = schedule.After(now - elapsed);
            }

            _lastRead = now;
            _lastReadAt = time.GetTimestamp();
            if (Next <= now)
            {
                var due = Take(Next, now);
                Next = schedule.After(now);
                onPlanned(Next);
                return due;
            }

            onPlanned(Next);
            await SleepAsync(Next - now, stoppingToken).ConfigureAwait(false);
        }
    }

    private DueOccurrences Take(DateTimeOffset first, DateTimeOffset now)
    {
        var last = first;
        var count = 1;
        while (count < MostCounted && schedule.After(last) is var next && next <= now)
        {
            last = next;
            count++;
        }

        return new(first, last, count);
    }

    private async Task SleepAsync(TimeSpan left, CancellationToken stoppingToken)
    {
        using var timer = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        var milliseconds = Math.Ceiling(Math.Min(left.TotalMilliseconds, LongestSleep.TotalMilliseconds));
        var sleep = Task.Delay(TimeSpan.FromMilliseconds(milliseconds), time, timer.Token);

        // A fake clock that was advanced meanwhile would never fire the timer.
        if (time.GetUtcNow() - _lastRead > StaleReading)
        {
            await timer.CancelAsync().ConfigureAwait(false);
        }

        await sleep.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stoppingToken.ThrowIfCancellationRequested();
    }
}

/// <summary>The occurrences that have become due since the clock was last read.</summary>
internal readonly record struct DueOccurrences(DateTimeOffset First, DateTimeOffset Last, int Count);
