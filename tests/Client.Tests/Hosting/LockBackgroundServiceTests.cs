using LockActors.Actors;
using LockActors.Hosting;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests;

/// <summary>Hosted services that take turns.</summary>
public sealed class LockBackgroundServiceTests : IDisposable
{
    private readonly SimClock _clock = new();
    private readonly LocalLockService _service;
    private readonly LockClient _client;

    public LockBackgroundServiceTests()
    {
        _service = new LocalLockService(time: _clock);

        // A default that must not reach a background service.
        _client = new LockClient(_service, new() { Acquire = new() { LossPolicy = LossPolicy.Continue } }, _clock);
    }

    public void Dispose()
    {
        _client.Dispose();
        _service.Dispose();
    }

    [Fact]
    public async Task Services_OfOneLock_WorkOneAfterTheOther()
    {
        using var first = new Worker(_client);
        using var second = new Worker(_client);
        await first.StartAsync(default);
        var term = await first.Terms.NextAsync();
        await second.StartAsync(default);

        Assert.False(second.Terms.IsAny);
        term.Finish();

        Assert.True((await second.Terms.NextAsync()).Token > term.Token);
        await first.ExecuteTask!.Soon();
        await second.StopAsync(default).Soon();
        Assert.Equal(LockState.Free, (await _service.GetAsync(Some.Key)).State);
    }

    [Fact]
    public async Task Service_ThatWaitsForItsTurn_LogsItOnce()
    {
        using var log = new LogLines(LogLevel.Information);
        await using var client = new LockClient(_service, time: _clock, log: new Logger<LockClient>(log));
        using var first = new Worker(client, _clock);
        using var second = new Worker(client, _clock);
        await first.StartAsync(default);
        var term = await first.Terms.NextAsync();
        await second.StartAsync(default);

        await Poll.UntilAsync(
            () =>
            {
                _clock.Advance(TimeSpan.FromSeconds(1));
                return !log.All.IsEmpty;
            },
            "the line",
            TimeSpan.FromSeconds(20));
        _clock.Advance(TimeSpan.FromSeconds(2));

        Assert.StartsWith($"Waiting for lock {Some.Key}.", Assert.Single(log.All), StringComparison.Ordinal);
        term.Finish();
        await second.Terms.NextAsync();
        await second.StopAsync(default).Soon();
    }

    /// <summary>The work answers the cancellation by an exception, as SqlClient does by one of its own, or by its
    /// end.</summary>
    [Theory]
    [InlineData(typeof(OperationCanceledException))]
    [InlineData(typeof(IOException))]
    [InlineData(null)]
    public async Task Service_ThatLosesItsLock_IsCancelledAndWaitsForItsTurnAgain(Type? thrown)
    {
        using var worker = new Worker(_client) { Thrown = thrown };
        await worker.StartAsync(default);
        var term = await worker.Terms.NextAsync();

        await _service.RevokeAsync(Some.Key);
        _clock.Advance(TimeSpan.FromSeconds(10));

        var next = await worker.Terms.NextAsync();
        Assert.True(term.Cancelled.IsCancellationRequested);
        Assert.False(next.Cancelled.IsCancellationRequested);
        Assert.True(next.Token > term.Token);
        await worker.StopAsync(default).Soon();
    }

    /// <summary>After a pause of its machine, for example: the clock of this process says that the lock is
    /// held.</summary>
    [Fact]
    public async Task Service_WhoseFenceIsRefused_WaitsForItsTurnAgain()
    {
        using var worker = new Worker(_client, _clock);
        await worker.StartAsync(default);
        var term = await worker.Terms.NextAsync();

        term.Fail(new LockLostException(Some.Key, EndReason.None));

        await Poll.UntilAsync(
            () =>
            {
                _clock.Advance(TimeSpan.FromSeconds(1));
                return worker.Terms.IsAny || worker.ExecuteTask!.IsCompleted;
            },
            "the next term",
            TimeSpan.FromSeconds(20));
        Assert.True((await worker.Terms.NextAsync()).Token > term.Token);
        await worker.StopAsync(default).Soon();
    }

    [Fact]
    public async Task Service_WhoseWorkFails_FailsAndReleasesItsLock()
    {
        using var worker = new Worker(_client);
        await worker.StartAsync(default);

        (await worker.Terms.NextAsync()).Fail(new LockLostException("another", EndReason.None));

        await Assert.ThrowsAsync<LockLostException>(() => worker.ExecuteTask!.Soon());
        Assert.Equal(LockState.Free, (await _service.GetAsync(Some.Key)).State);
    }

    [Fact]
    public async Task Service_WithoutAnAnswer_AsksAgainAfterAPause()
    {
        var client = new SilentClient(_client);
        using var worker = new Worker(client, _clock);
        await worker.StartAsync(default);

        await Poll.UntilAsync(
            () =>
            {
                _clock.Advance(TimeSpan.FromSeconds(1));
                return worker.Terms.IsAny;
            },
            "the first term",
            TimeSpan.FromSeconds(20));

        Assert.Equal(SilentClient.Failures + 1, client.Calls);
        await worker.StopAsync(default).Soon();
    }

    /// <summary>Gets no answer at first.</summary>
    private sealed class SilentClient(ILockClient inner) : ILockClient
    {
        public const int Failures = 3;

        public int Calls { get; private set; }

        public ValueTask<ILockHandle> AcquireAsync(
            LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default) =>
            ++Calls <= Failures
                ? throw new LockUnavailableException(key)
                : inner.AcquireAsync(key, options, cancellationToken);

        public ValueTask<ILockHandle?> TryAcquireAsync(
            LockKey key, AcquireOptions? options = null, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();
    }

    private sealed class Worker(ILockClient client, TimeProvider? time = null)
        : LockBackgroundService(client, Some.Key, time: time)
    {
        public Terms Terms { get; } = new();

        /// <summary>How the work answers a cancellation; null for its end.</summary>
        public Type? Thrown { get; init; } = typeof(OperationCanceledException);

        protected override async Task ExecuteAsync(ILockHandle handle, CancellationToken cancellationToken)
        {
            var term = new Term(handle.Token, cancellationToken);
            Terms.Add(term);
            try
            {
                await term.Done.WaitAsync(cancellationToken);
            }
            catch (OperationCanceledException) when (Thrown != typeof(OperationCanceledException))
            {
                if (Thrown is not null)
                {
                    throw (Exception)Activator.CreateInstance(Thrown)!;
                }
            }
        }
    }

    private sealed class Term(FencingToken token, CancellationToken cancelled)
    {
        private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public FencingToken Token => token;

        public CancellationToken Cancelled => cancelled;

        public Task Done => _done.Task;

        public void Finish() => _done.SetResult();

        public void Fail(Exception error) => _done.SetException(error);
    }

    private sealed class Terms
    {
        private readonly System.Threading.Channels.Channel<Term> _terms =
            System.Threading.Channels.Channel.CreateUnbounded<Term>();

        public bool IsAny => _terms.Reader.TryPeek(out _);

        public void Add(Term term) => _terms.Writer.TryWrite(term);

        public Task<Term> NextAsync() => _terms.Reader.ReadAsync().Soon();
    }
}
