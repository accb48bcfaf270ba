using System.Diagnostics;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;

namespace LockActors.Grains.Tests;

[Collection(nameof(LongWaitTraceTests))]
[CollectionDefinition(nameof(LongWaitTraceTests), DisableParallelization = true)]
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class LongWaitTraceTests
{
    private const string Key = "leader";

    /// <summary>The listener samples as OpenTelemetry does by default.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Polls_OfALongWait_HaveNoSpansButKeepTheBaggage(bool hasTrace)
    {
        var (polls, spans) = (0, 0);
        string? tenant = null;
        await using var cluster = await ApplicationCluster.StartAsync(
            [true],
            silo => silo.AddActivityPropagation().AddIncomingGrainCallFilter(async call =>
            {
                await call.Invoke();
                if (call is { Grain: ILockGrain, MethodName: nameof(ILockGrain.AcquireAsync) })
                {
                    tenant = Activity.Current?.GetBaggageItem("tenant");
                    Interlocked.Increment(ref polls);
                }
            }),
            client => client.AddActivityPropagation());
        var clock = new SimClock();
        using var service = new OrleansLockService(cluster.Client, time: clock);
        await service.AcquireAsync(Key, Some.LockRequest(1) with { Ttl = TimeSpan.FromMinutes(5) });
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name is "LockActors" or "Microsoft.Orleans.Application",
            Sample = static (ref ActivityCreationOptions<ActivityContext> options) =>
                options.Parent == default || options.Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
                    ? ActivitySamplingResult.AllDataAndRecorded
                    : ActivitySamplingResult.PropagationData,
            ActivityStarted = span =>
                Interlocked.Add(ref spans, span.Recorded && span.OperationName.Contains("cquire") ? 1 : 0),
        };
        ActivitySource.AddActivityListener(listener);
        using var trace = hasTrace
            ? new Activity("test") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.AddBaggage("tenant", "north")
                .Start()
            : null;

        _ = service.AcquireAsync(Key, Some.LockRequest(2, wait: 300)).AsTask().Observed();
        for (var poll = 3; poll <= 20; poll++)
        {
            await Poll.UntilAsync(() => Volatile.Read(ref polls) >= poll, "a poll", ApplicationCluster.Patience);
            clock.Advance(1);
        }

        Assert.InRange(Volatile.Read(ref spans), 3, 12);
        Assert.Equal(hasTrace ? "north" : null, tenant);
    }
}
