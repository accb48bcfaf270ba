using LockActors.Actors;
using LockActors.Cli.Backends;
using LockActors.Cli.Commands;
using LockActors.TestKit;

namespace LockActors.Cli.Tests;

/// <summary>The timers of a command that waits for a lock or releases one, without a server.</summary>
public sealed class CommandDeadlineTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly SimClock _clock = new();

    [Theory]
    [InlineData(false, 5, 3)]
    [InlineData(true, 1, 1)]
    public void Progress_AfterItsFirstSecond_ReadsTheLockAtItsInterval(bool isTerminal, int interval, int storeChecks)
    {
        using var diagnoser = new CountingDiagnoser();
        using var progress = Begin(diagnoser, isTerminal);

        foreach (var (reads, pause) in new[] { 1, interval, interval }.Index())
        {
            _clock.Advance(TimeSpan.FromSeconds(pause) - Moment);
            Assert.Equal(reads, diagnoser.Reads);
            _clock.Advance(Moment);
            Assert.Equal(reads + 1, diagnoser.Reads);
        }

        Assert.Equal(storeChecks, diagnoser.StoreChecks);
    }

    [Fact]
    public void Progress_OnATerminal_ChecksTheStoreEveryFiveSeconds()
    {
        using var diagnoser = new CountingDiagnoser();
        using var progress = Begin(diagnoser, isTerminal: true);
        _clock.Advance(1);

        for (var checks = 1; checks <= 2; checks++)
        {
            _clock.Advance(TimeSpan.FromSeconds(5) - Moment);
            Assert.Equal(checks, diagnoser.StoreChecks);
            _clock.Advance(Moment);
            Assert.Equal(checks + 1, diagnoser.StoreChecks);
        }
    }

    [Fact]
    public async Task Release_ThatIsNeverAnswered_DelaysTheExitForFiveSeconds()
    {
        using var service = new LocalLockService(time: _clock);
        var never = new TaskCompletionSource<ReleaseReply>();
        var locks = new TrackingLockService(Interposed.Before(service, (method, _) =>
            method == nameof(ILockService.ReleaseAsync) ? new ValueTask<ReleaseReply>(never.Task) : null));
        _ = locks.ReleaseAsync(Some.Key, Some.Lease(1)).AsTask();

        var finishing = locks.FinishReleasesAsync(_clock);

        _clock.Advance(TimeSpan.FromSeconds(5) - Moment);
        Assert.False(finishing.IsCompleted);
        _clock.Advance(Moment);
        await finishing.Soon();
    }

    private WaitProgress Begin(IWaitDiagnoser diagnoser, bool isTerminal)
    {
        var session = new Session { Time = _clock, Error = TextWriter.Null, IsErrorTerminal = isTerminal };
        var backend = Interposed.BeforeAny<ILockBackend>(
            null!, (method, _) => method == nameof(ILockBackend.CreateDiagnoser) ? diagnoser : "backend");
        return WaitProgress.Begin(session, backend, static () => Some.Key, HolderName.Parse("ann"), TimeSpan.MaxValue);
    }

    private sealed class CountingDiagnoser : IWaitDiagnoser
    {
        public int Reads { get; private set; }

        public int StoreChecks { get; private set; }

        public Task<(LockSnapshot? Found, bool SuspectsStore)> ReadAsync(
            LockKey key, CancellationToken cancellationToken)
        {
            Reads++;
            return Task.FromResult<(LockSnapshot?, bool)>((null, true));
        }

        public Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken)
        {
            StoreChecks++;
            return Task.FromResult<string?>(null);
        }

        public void Dispose()
        {
        }
    }
}
