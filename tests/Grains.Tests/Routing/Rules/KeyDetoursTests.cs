using System.Collections.Concurrent;
using LockActors.Client.Orleans;
using LockActors.Contracts;
using NSubstitute;
using NSubstitute.Extensions;
using static LockActors.Grains.Tests.FakeRoutes;
using static LockActors.Grains.Tests.RouterRig;

namespace LockActors.Grains.Tests;

/// <summary>When a single key takes a detour, and through which silo.</summary>
public sealed class KeyDetoursTests
{
    private readonly RouterRig _rig = new();
    private readonly TaskCompletionSource<CancelOutcome> _direct = new();
    private readonly ConcurrentQueue<SiloAddress?> _relayed = new();
    private readonly ILockGrain _silent = GrainThatAnswers(new TaskCompletionSource<CancelOutcome>().Task);
    private readonly ILockGrain _answering = GrainThatAnswers(Task.FromResult(CancelOutcome.Unknown));
    private readonly KeyDetours _detours;
    private volatile SiloAddress _working = Silos[2];
    private volatile bool _isNeeded = true;

    public KeyDetoursTests()
    {
        _detours = new(_rig.Routes, _rig.Clock, _rig.Log);
        _rig.Routes.LockGrainThrough = silo =>
        {
            _relayed.Enqueue(silo);
            return _working.Equals(silo) ? _answering : _silent;
        };
    }

    [Fact]
    public async Task Grain_ThatAnswersItsPing_GetsNoRelayedCall()
    {
        _detours.Watch(Key, _answering, static () => true);

        await YieldAsync();
        _rig.Clock.Advance(1);
        await YieldAsync();

        Assert.Null(_detours.Of(Key));
        Assert.Empty(_relayed);
    }

    [Fact]
    public async Task Detour_LeadsThroughTheSiloThatReachesTheGrain()
    {
        await WatchUntilDetourAsync();

        _working = Silos[0];
        await UntilRelayIsAsync(Silos[0]);

        Assert.Null(_detours.Of("other"));
    }

    [Fact]
    public async Task Detour_ThatLasts_IsLoggedOnce()
    {
        await WatchUntilDetourAsync();

        await _rig.UntilAsync(() => _relayed.Count(_working.Equals) > 3, LockRequest.OverdueAfter);

        Assert.Single(_rig.Log.All);
    }

    [Fact]
    public async Task Detour_EndsWhenTheGrainAnswersDirectly()
    {
        await WatchUntilDetourAsync();

        _direct.SetResult(CancelOutcome.Unknown);

        await _rig.UntilAsync(() => _detours.Of(Key) is null, longestPause: TimeSpan.Zero);
    }

    [Fact]
    public async Task Detour_EndsWhenASiloIsFoundSilent()
    {
        await WatchUntilDetourAsync();

        _isNeeded = false;

        await UntilRelayIsAsync(null);
    }

    [Fact]
    public void Keys_BeyondTheLimit_AreNotPinged()
    {
        foreach (var number in Enumerable.Range(0, 2 * KeyDetours.MaxKeys))
        {
            _detours.Watch($"k{number}", _silent, static () => true);
            _detours.Watch($"k{number}", _silent, static () => true);
        }

        Assert.Equal(KeyDetours.MaxKeys, _silent.ReceivedCalls().Count());
    }

    private static ILockGrain GrainThatAnswers(Task<CancelOutcome> answer)
    {
        var grain = Substitute.For<ILockGrain>();
        grain.ReturnsForAll(new ValueTask<CancelOutcome>(answer));
        return grain;
    }

    private Task WatchUntilDetourAsync()
    {
        _detours.Watch(Key, GrainThatAnswers(_direct.Task), () => _isNeeded);
        return UntilRelayIsAsync(_working);
    }

    private Task UntilRelayIsAsync(SiloAddress? silo) =>
        _rig.UntilAsync(() => Equals(_detours.Of(Key)?.Relay, silo), LockRequest.OverdueAfter);
}
