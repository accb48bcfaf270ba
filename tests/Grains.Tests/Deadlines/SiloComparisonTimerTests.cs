using System.Collections.Concurrent;
using LockActors.Actors;
using LockActors.Contracts;
using LockActors.TestKit;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using NSubstitute;
using NSubstitute.Extensions;

namespace LockActors.Grains.Tests;

/// <summary>When a silo repeats the comparison of its settings and its store with those of another silo.</summary>
public sealed class SiloComparisonTimerTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly StandbyRig _rig = new();
    private readonly LockGrainOptions _options = new();
    private readonly SharedStoreProbe _probe;

    public SiloComparisonTimerTests() =>
        _probe = new(Options.Create(_options), _rig.Get<ILocalSiloDetails>(), NullLoggerFactory.Instance, _clock);

    public void Dispose()
    {
        _probe.Dispose();
        _rig.Dispose();
    }

    [Fact]
    public async Task Comparison_ThatIsRejected_IsRepeatedAfterThreeGrowingPausesAndThenGivenUp()
    {
        var other = new OtherSilo(_clock, static () => throw new UnauthorizedAccessException());
        var comparing = CompareAsync(other);

        await _clock.AssertEndsAfterAsync(5, () => other.Reads.Count > 1);
        await _clock.AssertEndsAfterAsync(30, () => other.Reads.Count > 2);
        await _clock.AssertEndsAfterAsync(300, () => other.Reads.Count > 3);

        await comparing.Soon();
    }

    [Fact]
    public void Settings_ThatCannotBeRead_AreRequestedWithABackoffFromHalfASecondToAMinute()
    {
        var other = new OtherSilo(_clock, static () => throw new TimeoutException());
        _ = CompareAsync(other);

        _clock.Advance(300);

        DeadlineAssert.BacksOff(
            [.. other.Reads], 500, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000, 60_000);
    }

    [Fact]
    public async Task TestLease_EachTimeTheOtherSiloHangs_IsRemovedAfterFiveSeconds()
    {
        var removals = 0;
        _options.Store = Interposed.BeforeAny<ILeaseStore>(new SharedLeaseStore(_clock), (method, _) =>
        {
            Interlocked.Add(ref removals, method == nameof(ILeaseStore.RemoveAsync) ? 1 : 0);
            return null;
        });
        _ = CompareAsync(new(_clock, () => ClusterWideSettings.Of(_options)));

        foreach (var before in Enumerable.Range(0, 2))
        {
            await _clock.AssertEndsAfterAsync(5, () => Volatile.Read(ref removals) > before);

            var backoff = TimeSpan.FromSeconds(1);
            await Poll.UntilAsync(() => _clock.IsTimerDueWithin(backoff), "the pause", StandbyRig.Patience);
            _clock.AdvanceToNextTimer(backoff);
        }
    }

    /// <summary>A new Redis begins with a grace period, and no standby serves before the comparison.</summary>
    [Fact]
    public void TestLease_ThatTheStoreDoesNotTake_IsWrittenAgainWithinASecondHoweverManySilosWait()
    {
        var writes = new ConcurrentQueue<TimeSpan>();
        FailWrites(writes, "the store is in its grace period");
        _ = CompareAsync(new(_clock, () => ClusterWideSettings.Of(_options)));
        _ = CompareAsync(new(_clock, () => ClusterWideSettings.Of(_options)));

        _clock.Advance(30);

        DeadlineAssert.BacksOff([.. writes], [500, .. Enumerable.Repeat(1_000.0, 25)]);
    }

    [Fact]
    public void TestLease_ThatTheStoreForbids_IsWrittenWithABackoffUpToAMinute()
    {
        var writes = new ConcurrentQueue<TimeSpan>();
        FailWrites(writes, "NOPERM No permissions to access a key");
        _ = CompareAsync(new(_clock, () => ClusterWideSettings.Of(_options)));

        _clock.Advance(200);

        DeadlineAssert.BacksOff([.. writes], 500, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000);
    }

    private void FailWrites(ConcurrentQueue<TimeSpan> writes, string cause) =>
        _options.Store = Interposed.BeforeAny<ILeaseStore>(new SharedLeaseStore(_clock), (method, _) =>
        {
            if (method != nameof(ILeaseStore.PlaceAsync))
            {
                return null;
            }

            writes.Enqueue(_clock.Now);
            return new ValueTask<StoreReply>(StoreReply.Unanswered(cause));
        });

    private Task CompareAsync(OtherSilo other)
    {
        var grains = Substitute.For<IGrainFactory>();
        grains.ReturnsForAll<ISiloSettingsGrain>(other);
        var comparer = new SiloComparer(
            Options.Create(_options),
            _rig.Get<IClusterManifestProvider>(),
            grains,
            _rig.Get<StandbyReferences>(),
            _probe,
            _rig.Get<StoreMismatches>(),
            NullLoggerFactory.Instance,
            _clock);
        return comparer.CompareAsync(_rig.First.Address, default).Observed();
    }

    /// <summary>A silo that never answers the search for a lease.</summary>
    private sealed class OtherSilo(SimClock clock, Func<Dictionary<string, string>> settings) : ISiloSettingsGrain
    {
        public ConcurrentQueue<TimeSpan> Reads { get; } = new();

        public ValueTask<Dictionary<string, string>?> GetAsync()
        {
            Reads.Enqueue(clock.Now);
            return new(settings());
        }

        public Task<LeaseSighting?> FindLeaseAsync(string key, Guid leaseId) =>
            new TaskCompletionSource<LeaseSighting?>().Task;
    }
}
