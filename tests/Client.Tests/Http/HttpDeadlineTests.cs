using System.Collections.Concurrent;
using LockActors.Client.Http;
using LockActors.TestKit;

namespace LockActors.Client.Tests.Http;

/// <summary>When an HTTP request is given up, and when it is repeated. No request leaves the process.</summary>
public sealed class HttpDeadlineTests : IDisposable
{
    private static readonly Uri Address = new("http://127.0.0.1:1");
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(30);

    private readonly SimClock _clock = new();
    private readonly SilentServer _server;
    private readonly HttpLockService _service;

    public HttpDeadlineTests()
    {
        _server = new(_clock);
        var options = new HttpLockOptions
        {
            Timeout = TimeSpan.FromSeconds(7),
            HoldFor = TimeSpan.FromSeconds(11),
            ShortestRetry = TimeSpan.FromMilliseconds(600),
            LongestRetry = TimeSpan.FromSeconds(3),
            CreateHandler = () => _server,
        };
        _service = new(Address, options, _clock);
    }

    public void Dispose()
    {
        _service.Dispose();
        _server.Dispose();
    }

    [Theory]
    [InlineData("try", 7)]
    [InlineData("confirm", 7)]
    [InlineData("renew", 7)]
    [InlineData("resume", 7)]
    [InlineData("release", 7)]
    [InlineData("let expire", 7)]
    [InlineData("cancel", 7)]
    [InlineData("revoke", 7)]
    [InlineData("get", 7)]
    [InlineData("list", 7)]
    [InlineData("scan", 120)]
    public async Task Request_EachTimeItIsNotAnswered_EndsAfterItsTimeout(string verb, int seconds)
    {
        for (var round = 0; round < 2; round++)
        {
            var sent = _server.Requests.Count;
            var call = Record.ExceptionAsync(() => CallAsync(verb));

            await AssertAbortedAfterAsync(sent, seconds);

            Assert.True(await call.Soon() is null or LockUnavailableException);
        }
    }

    [Fact]
    public async Task LongPoll_EachTimeItIsNotAnswered_EndsAfterHoldForAndTheTimeout()
    {
        _ = _service.AcquireAsync(Some.Key, Some.LockRequest(1, wait: 600)).AsTask().Observed();
        for (var request = 0; request < 2; request++)
        {
            await AssertAbortedAfterAsync(request, 11 + 7);

            var backoff = TimeSpan.FromSeconds(3);
            await UntilAsync(() => _clock.IsTimerDueWithin(backoff));
            _clock.AdvanceToNextTimer(backoff);
        }
    }

    [Theory]
    [InlineData(3, null)]
    [InlineData(600, 3.0)]
    public async Task LongPoll_OfAWaitOrAHoldBelowHoldFor_EndsAfterThatAndTheTimeout(int wait, double? hold)
    {
        _ = _service.AcquireAsync(Some.Key, Some.LockRequest(1, wait, hold)).AsTask().Observed();

        await AssertAbortedAfterAsync(request: 0, 3 + 7);
    }

    [Fact]
    public void Acquire_EachTimeItFails_IsRepeatedWithABackoffFromShortestRetryToLongestRetry()
    {
        _server.IsDown = true;
        _ = _service.AcquireAsync(Some.Key, Some.LockRequest(1, wait: 600)).AsTask().Observed();

        _clock.Advance(20);

        DeadlineAssert.BacksOff([.. _server.Requests.Select(static it => it.At)], 600, 1_200, 2_400, 3_000, 3_000);
    }

    [Theory]
    [InlineData(999, 1_000)]
    [InlineData(1_001, 1_001)]
    public void Handler_OfAService_GetsItsTimeoutButPingsAtMostEverySecond(int timeoutMs, int pingMs)
    {
        var (timeout, ping) = (TimeSpan.FromMilliseconds(timeoutMs), TimeSpan.FromMilliseconds(pingMs));
        SocketsHttpHandler handler = null!;

        using var service = new HttpLockService(
            Address, new() { Timeout = timeout, ConfigureHandler = created => handler = created }, _clock);

        Assert.Equal((ping, ping), (handler.KeepAlivePingDelay, handler.KeepAlivePingTimeout));
        Assert.Equal((timeout, TimeSpan.FromMinutes(5)), (handler.ConnectTimeout, handler.PooledConnectionLifetime));
    }

    private static Task UntilAsync(Func<bool> condition) =>
        Poll.UntilAsync(condition, "the client's next step", TimeSpan.FromMinutes(1));

    private async Task AssertAbortedAfterAsync(int request, int seconds)
    {
        await UntilAsync(() => _server.Requests.Count > request);
        var aborted = _server.Requests.ElementAt(request).Aborted;
        await _clock.AssertEndsAfterAsync(seconds, () => aborted.IsCancellationRequested);
    }

    private Task CallAsync(string verb) => verb switch
    {
        "try" => _service.AcquireAsync(Some.Key, Some.LockRequest(1) with { OutlivesCall = true }).AsTask(),
        "confirm" => _service.ConfirmAsync(Some.Key, Some.Lease(1)).AsTask(),
        "renew" => _service.RenewAsync(Some.Key, Some.Lease(1), Ttl).AsTask(),
        "resume" => _service.ResumeAsync(Some.Key, new(Some.Lease(1), Ttl)).AsTask(),
        "release" => _service.ReleaseAsync(Some.Key, Some.Lease(1)).AsTask(),
        "let expire" => _service.LetExpireAsync(Some.Key, Some.Lease(1)).AsTask(),
        "cancel" => _service.CancelAsync(Some.Key, Some.Request(1)).AsTask(),
        "revoke" => _service.RevokeAsync(Some.Key).AsTask(),
        "get" => _service.GetAsync(Some.Key).AsTask(),
        _ => _service.ListAsync(new() { IncludeStore = verb == "scan" }).AsTask(),
    };

    private sealed class SilentServer(SimClock clock) : HttpMessageHandler
    {
        public ConcurrentQueue<(TimeSpan At, CancellationToken Aborted)> Requests { get; } = new();

        /// <summary>Whether each request fails at once instead.</summary>
        public bool IsDown { get; set; }

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests.Enqueue((clock.Now, cancellationToken));
            return IsDown
                ? throw new HttpRequestException(HttpRequestError.ConnectionError)
                : new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(cancellationToken);
        }
    }
}
