namespace LockActors.DistributedLock;

/// <summary>Validates a timeout against the range that DistributedLock's own locks accept.</summary>
internal static class TimeoutValidator
{
    private static readonly TimeSpan Max = TimeSpan.FromMilliseconds(int.MaxValue);

    public static TimeSpan Require(TimeSpan timeout) =>
        timeout == Timeout.InfiniteTimeSpan || (timeout >= TimeSpan.Zero && timeout <= Max)
            ? timeout
            : throw new ArgumentOutOfRangeException(
                nameof(timeout), timeout, $"It must be 0 to {Max}, or Timeout.InfiniteTimeSpan.");
}
