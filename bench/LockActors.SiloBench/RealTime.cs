namespace LockActors.SiloBench;

/// <summary>Paces the measurements, whose other processes have no clock that could be advanced.</summary>
internal static class RealTime
{
    public static async Task WaitAsync(TimeSpan time)
    {
        using var timer = new PeriodicTimer(time);
        await timer.WaitForNextTickAsync();
    }
}
