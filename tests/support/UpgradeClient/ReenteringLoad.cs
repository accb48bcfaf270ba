using LockActors.Client;

namespace LockActors.UpgradeClient;

/// <summary>Takes a lock twice in one scope and releases the outer hold, so that the inner one alone must keep the
/// lock. Both are one line of <see cref="Load"/>'s kind.</summary>
internal static class ReenteringLoad
{
    private const int Keys = 3;

    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(200);

    public static async Task RunAsync(ILockService service, Task end)
    {
        await using var client = new LockClient(service);
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(async key =>
        {
            while (!end.IsCompleted)
            {
                await HoldAsync(client, $"reentered/{key}");
            }
        }));
    }

    private static async Task HoldAsync(LockClient client, string key)
    {
        var options = new AcquireOptions { Ttl = Load.Ttl, Wait = Load.Wait, ReentrancyScope = ReentrancyScope.New() };
        var asked = Load.Now();
        try
        {
            await using var outer = await client.AcquireAsync(key, options);
            var from = Load.Now();
            await using var inner = await client.AcquireAsync(key, options);
            var isOuterReleased = await outer.ReleaseAsync();
            await Load.PassAsync(Work);
            var until = Load.Now();
            var end = inner.Token != outer.Token ? "notReentered"
                : inner.LostToken.IsCancellationRequested ? "lost"
                : await inner.ReleaseAsync() && isOuterReleased ? "released"
                : "notHeld";
            Console.WriteLine($"hold {key} {asked} {from} {until} {Load.Now()} {outer.Token.Value} {end}");
        }
        catch (LockException error)
        {
            Console.WriteLine($"hold {key} {asked} {Load.Now()} 0 0 0 {error.GetType().Name}: {error.Message}");
        }
    }
}
