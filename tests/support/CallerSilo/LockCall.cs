using LockActors.Client;

namespace LockActors.CallerSilo;

/// <summary>One use of a lock, which a grain and a client make in the same way.</summary>
/// <param name="Limit">The limit of a semaphore, or 0 for an exclusive lock.</param>
[GenerateSerializer]
public sealed record LockCall(string Key, TimeSpan Wait, int HoldMs = 1, int Limit = 0)
{
    public async Task<CallResult> RunAsync(Func<AcquireOptions, ValueTask<ILockHandle>> acquire)
    {
        var start = TimeProvider.System.GetTimestamp();
        try
        {
            await using var held = await acquire(new() { Wait = Wait, Limit = Limit });
            var result = ResultOf(LockOutcome.Granted);
            using var hold = new PeriodicTimer(TimeSpan.FromMilliseconds(HoldMs));
            await hold.WaitForNextTickAsync();
            return result;
        }
        catch (LockTimeoutException)
        {
            return ResultOf(Wait == TimeSpan.Zero ? LockOutcome.Busy : LockOutcome.TimedOut);
        }
        catch (LockUnavailableException)
        {
            return ResultOf(LockOutcome.Unavailable);
        }

        CallResult ResultOf(LockOutcome outcome) => new(outcome, TimeProvider.System.GetElapsedTime(start));
    }
}
