using System.Diagnostics;
using LockActors.Client;

namespace LockActors.UpgradeClient;

/// <summary>Two lock clients of one process: a lock is held over the whole upgrade, some are waited for in a queue, and
/// others are taken and released all the time. Each hold is a line of times of the machine's monotonic clock.</summary>
internal sealed class Load(ILockService service, string name, string next) : IDisposable
{
    public static readonly TimeSpan Ttl = TimeSpan.FromSeconds(10);
    public static readonly TimeSpan Wait = TimeSpan.FromSeconds(20);

    private const int SharedKeys = 3;
    private static readonly TimeSpan WholeUpgrade = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    private readonly LockClient _first = new(service);
    private readonly LockClient _second = new(service);

    /// <param name="go">Every client holds its lock, so that the queues have a holder.</param>
    /// <param name="end">The upgrade is over.</param>
    public async Task RunAsync(Task go, Task end)
    {
        var hasBegun = new TaskCompletionSource();
        var held = HoldAsync(_first, $"held/{name}", WholeUpgrade, () => end, hasBegun);
        await hasBegun.Task;
        Console.WriteLine("ready");
        await go;
        await Task.WhenAll(
            held,
            HoldAsync(_second, $"held/{name}", WholeUpgrade, static () => Task.CompletedTask),
            HoldAsync(_second, $"held/{next}", WholeUpgrade, static () => Task.CompletedTask),
            ChurnAsync(_first, end),
            ChurnAsync(_second, end));
    }

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    private static async Task ChurnAsync(LockClient client, Task end)
    {
        for (var turn = 0; !end.IsCompleted; turn++)
        {
            await HoldAsync(client, $"shared/{turn % SharedKeys}", Wait, static () => PassAsync(Work));
            await PassAsync(Pause);
        }
    }

    private static async Task HoldAsync(
        LockClient client, string key, TimeSpan wait, Func<Task> work, TaskCompletionSource? begun = null)
    {
        var asked = Now();
        try
        {
            await using var handle = await client.AcquireAsync(key, OptionsOf(wait));
            var from = Now();
            begun?.TrySetResult();
            var lost = new TaskCompletionSource();
            using var told = handle.LostToken.Register(() => lost.TrySetResult());
            await Task.WhenAny(work(), lost.Task);
            var until = Now();
            var end = lost.Task.IsCompleted ? "lost" : await handle.ReleaseAsync() ? "released" : "notHeld";
            Console.WriteLine($"hold {key} {asked} {from} {until} {Now()} {handle.Token.Value} {end}");
        }
        catch (LockException error)
        {
            begun?.TrySetException(error);
            Console.WriteLine($"hold {key} {asked} {Now()} 0 0 0 {error.GetType().Name}: {error.Message}");
        }
    }

    /// <summary>Clients of a release that can keep leases do so.</summary>
    private static AcquireOptions OptionsOf(TimeSpan wait)
    {
        var options = new AcquireOptions { Ttl = Ttl, Wait = wait };
        typeof(AcquireOptions).GetProperty("KeepIdle")?.SetValue(options, TimeSpan.FromSeconds(1));
        return options;
    }

    /// <summary>The work under a lock, and between two, takes its time.</summary>
    public static async Task PassAsync(TimeSpan span)
    {
        using var timer = new PeriodicTimer(span);
        await timer.WaitForNextTickAsync();
    }

    /// <summary>In microseconds; all processes of the machine have this clock.</summary>
    public static long Now() => Stopwatch.GetTimestamp() / (Stopwatch.Frequency / 1_000_000);
}
