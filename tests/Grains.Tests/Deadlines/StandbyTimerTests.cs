using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.DependencyInjection;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>How long a silo waits for its peers, its grains and its store, each over two rounds.</summary>
public sealed class StandbyTimerTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly StandbyRig _rig;

    public StandbyTimerTests() => _rig = new(peerClock: _clock);

    public void Dispose() => _rig.Dispose();

    [Fact]
    public async Task Standby_InAHealthyCluster_ReturnsItsKeysEvery250Milliseconds()
    {
        foreach (var key in new LockKey[] { "a", "b" })
        {
            _rig.Actors.Get(key);

            await _clock.AssertEndsAfterAsync(0.25, () => _rig.Table.Find(key) is null);
        }
    }

    [Fact]
    public async Task Locate_EachTimeAnActivationHangs_WaitsFor400Milliseconds()
    {
        _rig.Grain.ReturnsForAll(static _ => new ValueTask<LockView?>(new TaskCompletionSource<LockView?>().Task));
        for (var round = 0; round < 2; round++)
        {
            var locating = _rig.Get<KeyLocator>().LocateAsync(["k"]);

            await _clock.AssertEndsAfterAsync(0.4, () => locating.IsCompletedSuccessfully);
        }
    }

    [Fact]
    public async Task HealthCheck_EachTime_IsReusedFor100Milliseconds()
    {
        var check = _rig.Peers.Health.CheckAsync();
        for (var round = 0; round < 2; round++)
        {
            await check.Soon();

            _clock.Advance(TimeSpan.FromMilliseconds(100));
            Assert.Same(check, _rig.Peers.Health.CheckAsync());
            _clock.Advance(TimeSpan.FromTicks(1));
            var next = _rig.Peers.Health.CheckAsync();
            Assert.NotSame(check, next);
            check = next;
        }
    }

    [Fact]
    public async Task Release_EachTimeASiloDoesNotAnswerItsLookup_UsesTheOtherAnswersAfter200Milliseconds()
    {
        foreach (var silo in new[] { _rig.Self, _rig.First, _rig.Second })
        {
            silo.GrainProperties = silo.GrainProperties.Add(ClusterFeatures.TextEntries, bool.TrueString);
        }

        var released = new ReleaseResult { Outcome = ReleaseOutcome.Released };
        _rig.First.OnLookUp = () => Task.FromResult<ReleaseResult?>(released);
        _rig.Second.OnLookUp = static () => new TaskCompletionSource<ReleaseResult?>().Task;
        var lookup = new ReleaseLookup(_rig.Peers);
        for (var lease = 1; lease <= 2; lease++)
        {
            var release = lookup.ReleaseAsync(_rig.Table.Get(Some.Key), Some.Lease(lease), hold: null).AsTask();

            await _clock.AssertEndsAfterAsync(0.2, () => release.IsCompleted);

            Assert.Same(released, await release);
        }
    }

    [Fact]
    public async Task Store_ThatDoesNotAnswerARead_IsUnreachableForEachCheckAfter400Milliseconds()
    {
        var (time, answer) = (new SimClock(), new TaskCompletionSource());
        var store = new SharedLeaseStore(time) { LoadGate = answer.Task };
        using var silo = SiloServices.Create(Substitute.For<IGrainRuntime>(), time, store);
        using var services = new ServiceCollection().AddSingleton(new SystemClock(_clock)).BuildServiceProvider();
        var reach = new StoreReach(silo, services);
        for (var round = 0; round < 2; round++)
        {
            var check = reach.CheckAsync(mustRead: true);

            await _clock.AssertEndsAfterAsync(0.4, () => check.IsCompleted);

            Assert.False(await check);
        }

        var last = reach.CheckAsync(mustRead: true);
        _clock.Advance(TimeSpan.FromMilliseconds(399));
        answer.SetResult();
        Assert.True(await last.Soon());
    }
}
