using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Client.Tests;

public sealed class TimeoutHolderTests
{
    private const string Key = "stock/1";

    /// <summary>The first lookups of a process are slow, because their code has yet to be compiled.</summary>
    [Fact]
    public async Task Timeouts_WhoseLookupsAreSlow_NameTheHolderOnlyTheFirstTime()
    {
        var clock = new SimClock();
        using var local = new LocalLockService(time: clock);
        var answer = new TaskCompletionSource<LockSnapshot>();
        var service = Interposed.Before(
            local, (method, _) => method == nameof(local.GetAsync) ? new ValueTask<LockSnapshot>(answer.Task) : null);
        using var client = new LockClient(service, time: clock);
        await local.AcquireAsync(Key, Some.LockRequest(1) with { Holder = "restock" });

        Assert.All(await TimeOutTogetherAsync(), static timeout => Assert.Equal("restock", timeout.Holder?.Name));
        Assert.All(await TimeOutTogetherAsync(), static timeout => Assert.Null(timeout.Holder));

        async Task<LockTimeoutException[]> TimeOutTogetherAsync()
        {
            answer = new();
            var timeouts = Task.WhenAll(Enumerable.Range(0, 20).Select(_ => Assert.ThrowsAsync<LockTimeoutException>(
                () => client.AcquireAsync(Key, new() { Wait = TimeSpan.Zero }).AsTask())));
            clock.Advance(0.9);
            answer.SetResult(await local.GetAsync(Key));
            return await timeouts.Soon();
        }
    }
}
