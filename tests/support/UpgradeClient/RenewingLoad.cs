namespace LockActors.UpgradeClient;

/// <summary>Holds many exclusive locks, and does nothing else, so that only their renewals take processor time.
/// </summary>
internal static class RenewingLoad
{
    /// <summary>Prints "ready". After the next line it acquires the locks, and prints "held". After one more it prints
    /// "lost:" with the number of lost locks.</summary>
    public static async Task RunAsync(int count, Func<string, Task<AnyHandle>> acquireAsync)
    {
        Console.WriteLine("ready");
        await Input.ReadLineAsync();
        var held = new AnyHandle[count];
        var paced = new ParallelOptions { MaxDegreeOfParallelism = 64 };
        await Parallel.ForAsync(0, count, paced, async (i, _) => held[i] = await acquireAsync($"held/{i}"));
        Console.WriteLine("held");
        await Input.ReadLineAsync();
        Console.WriteLine($"lost: {held.Count(static handle => !handle.IsHeld)}");
    }
}
