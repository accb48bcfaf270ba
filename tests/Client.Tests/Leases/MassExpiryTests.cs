using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests;

/// <summary>A client that holds many locks is cut off, so that they expire together.</summary>
public sealed class MassExpiryTests : HandleTestBase
{
    [Theory]
    [InlineData(3)]
    [InlineData(90)]
    public async Task LostTokens_ThatAreDueTogether_AllFireBeforeTheFirstLossIsLogged(int count)
    {
        using var log = new LogLines(LogLevel.Warning);
        using var client = new LockClient(Service, time: Clock, log: new Logger<LockClient>(log));
        var handles = await TakeAsync(client, count, new() { Renewal = Renewal.Manual });
        var tokens = handles.ConvertAll(static handle => handle.LostToken);
        var fired = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        log.OnLine = () => fired.TrySetResult(tokens.Count(static token => token.IsCancellationRequested));

        Clock.Advance(30);

        Assert.Equal(count, await fired.Task.Soon());
        await Poll.UntilAsync(() => log.All.Count == count, "a warning for each lock", TimeSpan.FromMinutes(1));
        GC.KeepAlive(handles);
    }

    [Theory]
    [InlineData(100, 30, Renewal.Auto, 0)]
    [InlineData(2_100, 30, Renewal.Auto, 200)]
    [InlineData(2_100, 1, Renewal.Auto, 125)]
    [InlineData(2_100, 30, Renewal.Manual, 0)]
    public async Task Validity_BesideManyLocks_LeavesTimeToSignalThemAll(
        int others, int ttlSeconds, Renewal renewal, int reserveMilliseconds)
    {
        var handles = await TakeAsync(Client, others, new());
        var ttl = TimeSpan.FromSeconds(ttlSeconds);

        var handle = Take(new() { Ttl = ttl, Renewal = renewal });

        var expected = Drift.HolderDeadline(TimeSpan.Zero, ttl).TotalMilliseconds - reserveMilliseconds;
        Assert.Equal(expected, handle.ValidFor.TotalMilliseconds, tolerance: 0.5);
        Clock.Advance(0.1);
        await handle.RenewAsync();
        Assert.Equal(expected, handle.ValidFor.TotalMilliseconds, tolerance: 0.5);
        GC.KeepAlive(handles);
    }

    private static async Task<List<ILockHandle>> TakeAsync(LockClient client, int count, AcquireOptions options)
    {
        var handles = new List<ILockHandle>();
        for (var i = 0; i < count; i++)
        {
            handles.Add(await client.AcquireAsync($"key-{i}", options));
        }

        return handles;
    }
}
