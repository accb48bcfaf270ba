using System.Diagnostics;
using LockActors.Actors;
using LockActors.Engine;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>A Redlock vote whose thread stalls after its call has ended, and before its round has counted it. A span
/// listener runs at that point. Listeners are process-wide, so these tests run alone.</summary>
[Collection(nameof(LateVoteTests))]
[CollectionDefinition(nameof(LateVoteTests), DisableParallelization = true)]
public sealed class LateVoteTests
{
    private const string Key = "late";
    private const string LockName = $"lock:{Key}";

    private readonly TaskCompletionSource _stalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _withdrawn = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _resumed = new();

    [RedisFact]
    public async Task Place_WhoseVoteIsWithdrawnBeforeItIsCounted_RetriesWhenAMajorityIsFree()
    {
        await using var rig = await RedisRig.StartAsync(3);
        var (first, second) = (await rig.PlainAsync(0), await rig.PlainAsync(1));
        await first.StringSetAsync(LockName, new string('a', 32), TimeSpan.FromMinutes(5));
        await second.StringSetAsync(LockName, new string('b', 32), TimeSpan.FromMinutes(5));
        var store = rig.Store(time: new GatedClock());
        await rig.UntilEveryMasterVotesAsync(store);
        using var listener = StallVoteOf(rig.Servers[2]);
        await rig.Servers[1].FreezeAsync();
        await rig.Servers[2].FreezeAsync();

        var placing = store.PlaceAsync(Key, LeaseWrites.Of(1)).AsTask();
        await rig.Servers[2].ThawAsync();
        await _stalled.Task.Soon();
        await rig.Servers[1].ThawAsync();
        await _withdrawn.Task.Soon();
        await first.KeyDeleteAsync(LockName);
        _resumed.SetResult();

        var reply = await placing.Soon();
        Assert.Equal((StoreOutcome.Refused, StoreRefusalKind.FenceTooLow), (reply.Outcome, reply.Refusal.Kind));
    }

    /// <summary>The first call for the lock is the vote, and the second withdraws it.</summary>
    private ActivityListener StallVoteOf(RedisServer master)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == LockActorsTelemetry.ActivitySourceName,
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = span =>
            {
                if (span.GetTagItem("lock.key") is not Key || !master.Port.Equals(span.GetTagItem("server.port")))
                {
                    return;
                }

                if (_stalled.TrySetResult())
                {
                    _resumed.Task.Wait(LockRequests.Patience);
                }
                else
                {
                    _withdrawn.TrySetResult();
                }
            },
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }
}
