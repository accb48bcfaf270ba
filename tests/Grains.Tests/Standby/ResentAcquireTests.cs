using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using LockActors.TestKit;
using static LockActors.Grains.Tests.PausingCluster;

namespace LockActors.Grains.Tests;

/// <summary>The time that a call has lost at a silent silo does not make its caller slow.</summary>
[Trait(TestLength.Name, TestLength.Medium)]
public sealed class ResentAcquireTests
{
    private const string Key = "k";

    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);

    private readonly ConcurrentQueue<AcquireCall> _atStandby = new();
    private readonly SimClock _clock = new();
    private bool _hasSkipped;

    [RedisFact]
    public async Task Acquire_ThatTheRouterResends_DoesNotCountTheSilenceAsItsRoundTrip()
    {
        await using var cluster = new PausingCluster { ClientFilter = SkipSilenceAsync };
        await cluster.StartAsync(configure: silo => silo.AddIncomingGrainCallFilter(RecordAsync));
        await cluster.TakeOnAsync(0, Key);
        using var service = new OrleansLockService(cluster.Client, null, _clock);
        using var cancellation = new CancellationTokenSource();
        cluster.Pause();

        var acquiring = service.AcquireAsync(Key, Request(), cancellation.Token).AsTask();
        await Poll.UntilAsync(() => _atStandby.Any(static call => call.RoundTrip.Ticks > 0), "a poll", Patience);
        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => acquiring);
        Assert.Equal(Silence, _atStandby.First().ResentAfter);
        Assert.All(_atStandby, static call => Assert.True(call.RoundTrip < LockRequest.OverdueAfter));
    }

    private Task SkipSilenceAsync(IOutgoingGrainCallContext call)
    {
        if (call.MethodName == nameof(ILockGrain.AcquireAsync) && !Interlocked.Exchange(ref _hasSkipped, true))
        {
            _clock.Advance(Silence);
        }

        return call.Invoke();
    }

    private Task RecordAsync(IIncomingGrainCallContext call)
    {
        if (call is { TargetContext: StandInContext, MethodName: nameof(ILockGrain.AcquireAsync) })
        {
            _atStandby.Enqueue((AcquireCall)call.Request.GetArgument(0)!);
        }

        return call.Invoke();
    }
}
