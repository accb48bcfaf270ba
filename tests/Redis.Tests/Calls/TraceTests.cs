using System.Collections.Concurrent;
using System.Diagnostics;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>The spans of calls to Redis follow OpenTelemetry's naming conventions.</summary>
[Collection(nameof(TraceTests))]
[CollectionDefinition(nameof(TraceTests), DisableParallelization = true)]
public sealed class TraceTests
{
    [RedisFact]
    public async Task Span_NamesTheHostAndThePortApart()
    {
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == LockActorsTelemetry.ActivitySourceName,
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using var rig = await RedisRig.StartAsync();

        await rig.Service().TakeAsync("traced");

        var span = spans.First(static span => span.OperationName == "EVALSHA"
            && Equals(span.GetTagItem("lock.key"), "traced"));
        Assert.Equal("127.0.0.1", span.GetTagItem("server.address"));
        Assert.Equal(rig.Server.Port, span.GetTagItem("server.port"));
    }

    [RedisTheory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Polls_ForALockOfAnotherProcess_HaveNoSpansLateInAWait(int masters)
    {
        await using var rig = await RedisRig.StartAsync(masters);
        var holder = rig.Service();
        await rig.UntilAllVotedAsync(holder, await holder.TakeAsync("leader"));
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == LockActorsTelemetry.ActivitySourceName,
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllData,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        var plain = await rig.PlainAsync();
        var late = LockRequests.New(wait: TimeSpan.FromMinutes(5)) with { WaitedFor = TimeSpan.FromSeconds(3) };
        using var end = new CancellationTokenSource();
        var waiting = rig.Service().AcquireAsync("leader", late, end.Token).AsTask();
        await UntilPolledAsync(4);
        spans.Clear();

        await UntilPolledAsync(2);

        Assert.Empty(spans.Where(span => !IsOfAnEarlierTest(span))
            .Select(static span => $"{span.OperationName} {span.GetTagItem("lock.store.verb")}"));
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);

        // The listener hears the whole process, where the service of an earlier test may still repeat a removal.
        bool IsOfAnEarlierTest(Activity span) => span.GetTagItem("server.port") is int port
            ? rig.Servers.All(server => server.Port != port)
            : span.GetTagItem("lock.key") is string and not "leader";

        async Task UntilPolledAsync(int times)
        {
            await plain.ExecuteAsync("CONFIG", "RESETSTAT");
            await Poll.UntilAsync(
                async () => (await CommandCounts.ReadAsync(plain)).Of("evalsha") >= times,
                "the polls",
                LockRequests.Patience);
        }
    }
}
