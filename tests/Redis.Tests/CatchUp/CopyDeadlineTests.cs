using LockActors.Redis.Redlock;
using LockActors.TestKit;

namespace LockActors.Redis.Tests;

/// <summary>The timers of a copy between empty masters, without servers.</summary>
public sealed class CopyDeadlineTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly SimClock _clock = new();
    private readonly EmptyMaster _target = new();

    /// <summary>A round takes 4 s and its drift of 42 ms, and the timer gets another 5 ms.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Copy_AfterARestart_AdmitsOnlyOnceTheLongestUncheckedRoundHasEnded(int secondsSinceRestart)
    {
        var since = TimeSpan.FromSeconds(secondsSinceRestart);
        var copying = CopyAsync(_clock.Now - since);

        _clock.Advance(TimeSpan.FromMilliseconds(4_047) - since - Moment);
        Assert.False(_target.IsAdmitted);
        _clock.Advance(Moment);
        await copying.Soon();
        Assert.True(_target.IsAdmitted);
    }

    [Fact]
    public void Claim_WhileTheCopyWaits_IsRenewedEveryHalfSecond()
    {
        _ = CopyAsync(_clock.Now);
        for (var claims = 1; claims <= 3; claims++)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(499));
            Assert.Equal(claims, _target.Claims);
            _clock.Advance(Moment);
            Assert.Equal(claims + 1, _target.Claims);
        }
    }

    private Task<(int Copied, int Blocked)> CopyAsync(TimeSpan restartSeen) =>
        new MasterCopier(_target, new([new EmptyMaster(), new EmptyMaster()], majority: 2), _clock, default)
            .RunAsync(restartSeen);

    private sealed class EmptyMaster : ICatchUpMaster
    {
        public int Claims { get; private set; }

        public bool IsAdmitted { get; private set; }

        public IAsyncEnumerable<string[]> ScanLocksAsync() => AsyncEnumerable.Empty<string[]>();

        public IAsyncEnumerable<string[]> ScanCountersAsync() => AsyncEnumerable.Empty<string[]>();

        public Task ClaimAsync() => Task.FromResult(++Claims);

        public Task AdmitAsync() => Task.FromResult(IsAdmitted = true);

        public Task<LockReading[]> ReadLocksAsync(IReadOnlyList<string> names) => throw new NotSupportedException();

        public Task<CounterReading[]> ReadCountersAsync(IReadOnlyList<string> names) =>
            throw new NotSupportedException();

        public Task<bool[]> WriteLocksAsync(IReadOnlyList<CatchUpWrite> writes) => throw new NotSupportedException();

        public Task RaiseCountersAsync(IReadOnlyList<CounterReading> counters) => throw new NotSupportedException();
    }
}
