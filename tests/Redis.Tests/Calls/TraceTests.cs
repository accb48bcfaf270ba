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
}
