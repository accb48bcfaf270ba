namespace LockActors.Cli.Commands;

/// <summary>Polls a quorum until it is safe to restart one of its masters.</summary>
/// <param name="whyNotAsync">Reads the reasons against a restart.</param>
/// <param name="say">Gets each reason once.</param>
internal sealed class RestartWaiter(
    Func<Task<IReadOnlyList<string>>> whyNotAsync, Action<string> say, TimeProvider time)
{
    /// <summary>The pause between two reads. It is longer than other processes take to notice that a master votes
    /// again, and until then they could not do without the next one.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly HashSet<string> _said = new(StringComparer.Ordinal);

    /// <summary>Waits until two reads in a row find no reason. The second may come after the timeout.</summary>
    /// <returns>The reasons that remain at the timeout; empty if a restart is safe.</returns>
    public async Task<IReadOnlyList<string>> WaitAsync(TimeSpan timeout)
    {
        var deadline = time.Monotonic() + timeout;
        for (var wasSafe = false; ;)
        {
            var reasons = await whyNotAsync().ConfigureAwait(false);
            foreach (var reason in reasons.Where(_said.Add))
            {
                say(reason);
            }

            var isSafe = reasons.Count == 0;
            if (isSafe ? wasSafe : time.Monotonic() >= deadline)
            {
                return reasons;
            }

            wasSafe = isSafe;
            await Task.Delay(Interval, time).ConfigureAwait(false);
        }
    }
}
