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

    private static readonly ParallelOptions Paced = new() { MaxDegreeOfParallelism = 64 };

    /// <summary>Prints "ready". It then answers each line with the number of lost locks, the shortest validity in
    /// milliseconds that a lock has had since the previous line, and the granted and failed acquires of busy keys.
    /// Before it answers the line "renew", it renews every lock.</summary>
    /// <param name="longTtl">If it is given, a tenth of the locks have this TTL, a quarter are upgradeable, and a
    /// <see cref="BusyLoad"/> runs.</param>
    public static async Task RunAsync(ILockService service, int count, TimeSpan? longTtl)
    {
        await using var client = new LockClient(service);
        var modes = longTtl is null ? Modes : [.. Modes, Exclusive with { Mode = LockMode.Upgradeable }];
        var handles = new ILockHandle[count];
        await Parallel.ForAsync(0, count, Paced, async (i, token) =>
        {
            var options = modes[i % modes.Length];
            options = i < count / 10 && longTtl is { } ttl ? options with { Ttl = ttl } : options;
            handles[i] = await client.AcquireAsync($"held/{i}", options, token);
        });
        var busy = new BusyLoad(client, modes);
        using var stop = new CancellationTokenSource();
        var running = longTtl is null ? Task.CompletedTask : busy.RunAsync(longTtl.Value, stop.Token);
        Console.WriteLine("ready");
        await AnswerAsync(handles, busy);
        await stop.CancelAsync();
        await running;
    }

    private static async ValueTask RenewAsync(ILockHandle handle, CancellationToken cancellationToken)
    {
        while (handle.IsHeld)
        {
            try
            {
                await handle.RenewAsync(cancellationToken);
                return;
            }
            catch (Exception error) when (error is LockLostException or LockUnavailableException)
            {
                // Only a renewal that succeeds shows that the masters still have the lease.
            }
        }
    }

    private static async Task AnswerAsync(ILockHandle[] handles, BusyLoad busy)
    {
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

            if (question == "renew")
            {
                await Parallel.ForEachAsync(handles, Paced, RenewAsync);
            }

            var lost = handles.Count(static handle => !handle.IsHeld);
            Console.WriteLine($"{question}: {lost} {(long)shortest.TotalMilliseconds} {busy.Granted} {busy.Failed}");
        }
    }
}
