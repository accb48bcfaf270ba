using LockActors.TestKit;

namespace LockActors.Grains.Tests.RoundTrips;

/// <summary>Waits for a condition that other threads make true. A test waits thousands of times, so the pause of
/// <see cref="Poll"/> would dominate its duration.</summary>
internal sealed class ChangeSignal
{
    /// <summary>An actor does not signal a turn that only changes its own state.</summary>
    private static readonly TimeSpan RecheckAfter = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Set() =>
        Interlocked.Exchange(ref _next, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    /// <param name="what">Describes the condition, for the message of a timeout.</param>
    public async Task UntilAsync(Func<bool> condition, Func<string> what)
    {
        var started = LivedTime.Now;
        for (var next = Volatile.Read(ref _next); !condition(); next = Volatile.Read(ref _next))
        {
            if (LivedTime.Since(started) > Patience)
            {
                throw new TimeoutException($"Waited {Patience.TotalSeconds} s for {what()}.");
            }

            await next.Task.WaitAsync(RecheckAfter).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
