using LockActors.Client;

namespace LockActors.UpgradeClient;

/// <summary>Holds many locks with the default TTL: a third each exclusive, read and permit.</summary>
internal static class HoldingLoad
{
    private static readonly AcquireOptions Exclusive = new() { Wait = TimeSpan.FromMinutes(1) };

    private static readonly AcquireOptions[] Modes =
    [
        Exclusive,
        Exclusive with { Mode = LockMode.Shared },
        Exclusive with { Mode = LockMode.Semaphore, Limit = 3 },
    ];

    /// <summary>Prints "ready". It then answers each line with the number of lost locks, and with the shortest
    /// validity in milliseconds that a lock has had since the previous line.</summary>
    public static async Task RunAsync(ILockService service, int count)
    {
        await using var client = new LockClient(service);
        var handles = new ILockHandle[count];
        await Parallel.ForAsync(
            0, count, new ParallelOptions { MaxDegreeOfParallelism = 64 },
            async (i, token) => handles[i] = await client.AcquireAsync($"held/{i}", Modes[i % Modes.Length], token));
        Console.WriteLine("ready");

        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (true)
        {
            var shortest = TimeSpan.MaxValue;
            var line = Task.Run(Console.In.ReadLine);
            do
            {
                shortest = handles.Select(static handle => handle.ValidFor).Append(shortest).Min();
            }
            while (!line.IsCompleted && await timer.WaitForNextTickAsync());

            if (await line is not { } question)
            {
                return;
            }

            var lost = handles.Count(static handle => !handle.IsHeld);
            Console.WriteLine($"{question}: {lost} {(long)shortest.TotalMilliseconds}");
        }
    }
}
