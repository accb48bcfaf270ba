using LockActors.Client;

namespace LockActors.UpgradeClient;

/// <summary>Keeps a few keys busy in every mode, and counts the acquires that fail. Their long TTL makes any lease that
/// is left behind on a master block its key for the rest of the run.</summary>
internal sealed class BusyLoad(LockClient client, IReadOnlyList<AcquireOptions> modes)
{
    private const int Keys = 8;
    private const int CallersOfEachKey = 2;

    private int _granted;
    private int _failed;

    public int Granted => Volatile.Read(ref _granted);

    public int Failed => Volatile.Read(ref _failed);

    /// <summary>Runs until it is cancelled, and prints each failure.</summary>
    public Task RunAsync(TimeSpan ttl, CancellationToken cancellationToken) => Task.WhenAll(
        Enumerable.Range(0, Keys * CallersOfEachKey).Select(caller => CallAsync(caller, ttl, cancellationToken)));

    private async Task CallAsync(int caller, TimeSpan ttl, CancellationToken cancellationToken)
    {
        var key = caller % Keys;
        var options = modes[key % modes.Count] with { Ttl = ttl, Wait = TimeSpan.FromSeconds(5) };
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!cancellationToken.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            try
            {
                await using var handle = await client.AcquireAsync($"busy/{key}", options, CancellationToken.None);
                Interlocked.Increment(ref _granted);
                await timer.WaitForNextTickAsync(CancellationToken.None);
            }
            catch (Exception error) when (error is LockTimeoutException or LockUnavailableException)
            {
                Interlocked.Increment(ref _failed);
                Console.WriteLine($"failed: {error.Message}");
            }
        }
    }
}
