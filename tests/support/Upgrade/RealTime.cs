namespace LockActors.Upgrade;

/// <summary>Paces the trials, whose other processes have no clock that could be advanced.</summary>
internal static class RealTime
{
    public static async Task PassAsync(TimeSpan span)
    {
        // A timer rejects a period of zero.
        using var timer = new PeriodicTimer(span + TimeSpan.FromMilliseconds(1));
        await timer.WaitForNextTickAsync();
    }
}
