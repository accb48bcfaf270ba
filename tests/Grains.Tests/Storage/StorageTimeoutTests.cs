using LockActors.Actors;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Storage;

namespace LockActors.Grains.Tests;

/// <summary>The timeout of a call to a grain storage, with a value that is not the default one.</summary>
public sealed class StorageTimeoutTests
{
    [Theory]
    [InlineData(6_999, true)]
    [InlineData(7_000, false)]
    public async Task Call_EachTime_CountsOnlyIfItIsAnsweredWithinTheTimeout(int milliseconds, bool counts)
    {
        var clock = new SimClock();
        var answer = new TaskCompletionSource();
        var client = new GrainStorageClient(
            Interposed.BeforeAny<IGrainStorage>(null!, (_, _) => (answer = new()).Task),
            "storage",
            new() { CallTimeout = TimeSpan.FromSeconds(7) },
            clock,
            NullLogger.Instance,
            static () => false);

        var read = await AnswerAsync(() => client.ReadAsync(Some.Key));
        var (outcome, _) = await AnswerAsync(
            () => client.WriteAsync(Some.Key, "place", new(), new(new(), "tag", clock.Now)).AsTask());

        Assert.Equal((counts, counts ? StoreOutcome.Done : StoreOutcome.Failed), (read is not null, outcome));

        Task<T> AnswerAsync<T>(Func<Task<T>> call)
        {
            Task<T> calling = null!;
            Inline.Run(() => calling = call());
            clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
            answer.SetResult();
            return calling.Soon();
        }
    }
}
