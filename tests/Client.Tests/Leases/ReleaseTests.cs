using System.Collections.Concurrent;
using LockActors.DistributedLock;
using LockActors.TestKit;
using Microsoft.Extensions.Logging;

namespace LockActors.Client.Tests;

public class ReleaseTests : HandleTestBase
{
    private static readonly ReleaseReply Unavailable = new(ReleaseOutcome.Unavailable);
    private static readonly ReleaseReply UnstoredAtServer = new(ReleaseOutcome.Released) { AwaitsStoreAtServer = true };

    [Fact]
    public async Task Release_SendsOnceAndStopsRenewing()
    {
        var handle = Take();
        var lost = handle.LostToken;
        Assert.True(await handle.ReleaseAsync());
        Assert.False(await handle.ReleaseAsync());
        await handle.DisposeAsync();
        Clock.Advance(60);

        Assert.Single(Service.Releases);
        Assert.Empty(Service.Renewals);
        Assert.False(handle.IsHeld);
        Assert.Equal((lost, false), (handle.LostToken, lost.IsCancellationRequested));
    }

    /// <summary>Outside a scope the lease id is proof enough, and a server of another release may know the request by
    /// another id.</summary>
    [Fact]
    public async Task Release_NamesItsHoldOnlyWithinAScope()
    {
        await Take().ReleaseAsync();
        await Take(new AcquireOptions { ReentrancyScope = ReentrancyScope.New() }).ReleaseAsync();

        Assert.Equal([null, Service.Acquires[^1].Id], Service.ReleasedHolds);
    }

    [Fact]
    public async Task LostToken_ReadFirstAfterTheRelease_IsCancelled()
    {
        var handle = Take();
        await handle.ReleaseAsync();

        Assert.True(handle.LostToken.IsCancellationRequested);
    }

    [Fact]
    public async Task Dispose_WithoutAnAnswer_AsksAgainAndWaitsForTheCleanupTimeout()
    {
        Service.OnRelease = () => new(new TaskCompletionSource<ReleaseReply>().Task);
        var dispose = Take().DisposeAsync().AsTask();
        Clock.Advance(4.9);
        Assert.False(dispose.IsCompleted);

        Clock.Advance(0.1);
        await dispose.Soon();

        // Each call may be lost.
        Assert.InRange(SecondsOf(Service.Releases)[1], 2.52, 2.55);
        Assert.InRange(Service.Releases.Count, 5, 6);
    }

    [Theory]
    [InlineData(true, EndReason.None)]
    [InlineData(true, EndReason.Expired)]
    [InlineData(false, EndReason.None)]
    public async Task Release_WhoseRetryFindsNoLease_WaitsForTheFirstAttempt(bool isAnswered, EndReason reason)
    {
        var first = new TaskCompletionSource<ReleaseReply>();
        Service.OnRelease = () => new(first.Task);
        var release = Take().ReleaseAsync().AsTask();
        Service.OnRelease = () => new(new ReleaseReply(ReleaseOutcome.NotHeld, reason));
        Clock.Advance(4.9);
        Assert.False(release.IsCompleted);

        if (isAnswered)
        {
            Inline.Run(() => first.SetResult(new(ReleaseOutcome.Released)));
        }

        Clock.Advance(0.1);

        Assert.Equal(isAnswered, await release.Soon());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Release_WhoseLastAttemptFindsNoLease_WaitsForEveryOtherAttempt(bool wasRerouted)
    {
        var second = new TaskCompletionSource<ReleaseReply>();
        var notHeld = new ReleaseReply(ReleaseOutcome.NotHeld);
        Service.OnRelease = () => Service.Releases.Count switch
        {
            1 => new(Unavailable),
            2 => wasRerouted ? new(notHeld with { EarlierAttempt = second.Task }) : new(second.Task),
            _ => new(notHeld),
        };
        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(4);
        Assert.False(release.IsCompleted);

        second.SetResult(new(ReleaseOutcome.Released));

        Assert.True(await release.Soon());
    }

    /// <summary>The server retries the removal, but may stop before the store has it. With a TTL of 30 s, the pauses
    /// are 1 to 2 s.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Release_ThatAServerHasYetToStore_ReturnsAndIsRepeatedUntilItIsStored(int unanswered)
    {
        Service.OnRelease = () => new(Service.Releases.Count <= unanswered ? Unavailable : UnstoredAtServer);
        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(0.05 * unanswered);
        Assert.True(await release.Soon());
        Assert.Equal(unanswered + 1, Service.Releases.Count);

        Clock.Advance(5);
        var whileUnstored = Service.Releases.Count;
        Service.OnRelease = static () => new(new ReleaseReply(ReleaseOutcome.Released));
        Clock.Advance(60);

        Assert.InRange(whileUnstored - unanswered - 1, 2, 5);
        Assert.Equal(whileUnstored + 1, Service.Releases.Count);
    }

    [Fact]
    public async Task Release_ThatNoServerStores_IsRepeatedWithoutAWarningUntilItsLeaseHasExpired()
    {
        using var log = new LogLines(LogLevel.Warning);
        using var client = new LockClient(Service, time: Clock, log: new Logger<LockClient>(log));
        Service.OnRelease = static () => new(UnstoredAtServer);
        var handle = await client.AcquireAsync(Some.Key, new() { Ttl = TimeSpan.FromSeconds(30) });

        Assert.True(await handle.ReleaseAsync());
        Clock.Advance(120);

        Assert.InRange((Service.Releases[^1] - Service.Releases[0]).TotalSeconds, 28, 30);
        Assert.Empty(log.All);
    }

    /// <summary>Until then, another process can resume the lock at a silo that reaches the store.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Release_OfASavedLock_WaitsForTheStoreUpToTheCleanupTimeout(bool isAtServer, bool isStoredInTime)
    {
        var handle = Take();
        await handle.SaveAsync();
        var reply = isAtServer ? UnstoredAtServer : new(ReleaseOutcome.Released) { AwaitsStore = true };
        Service.OnRelease = () => new(reply);
        var release = handle.ReleaseAsync().AsTask();
        Clock.Advance(1);
        Assert.False(release.IsCompleted);

        reply = isStoredInTime ? new(ReleaseOutcome.Released) { IsRepeated = true } : reply;
        Clock.Advance(3.9);
        Assert.Equal(isStoredInTime, release.IsCompleted);
        Clock.Advance(0.1);

        Assert.True(await release.Soon());
    }

    /// <summary>The pause before a retry has jitter: it is 25 to 50 ms, and then 50 to 100 ms.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(20)]
    public async Task Release_WithoutAnAnswer_IsRepeatedAfterHalfAndThenATenthOfTheCleanupTimeout(int seconds)
    {
        var timeout = TimeSpan.FromSeconds(seconds);
        using var client = new LockClient(Service, new() { CleanupTimeout = timeout }, Clock);
        Service.OnRelease = () => new(new TaskCompletionSource<ReleaseReply>().Task);
        var dispose = (await client.AcquireAsync(Some.Key)).DisposeAsync().AsTask();

        Clock.Advance(timeout);

        await dispose.Soon();
        Assert.InRange((Service.Releases[1] - Service.Releases[0] - (timeout / 2)).TotalMilliseconds, 25, 50);
        Assert.InRange((Service.Releases[2] - Service.Releases[1] - (timeout / 10)).TotalMilliseconds, 50, 100);
    }

    [Fact]
    public async Task Dispose_WithAShorterCleanupTimeout_WaitsOnlyThatLong()
    {
        using var client = new LockClient(Service, new() { CleanupTimeout = TimeSpan.FromSeconds(1) }, Clock);
        Service.OnRelease = () => new(new TaskCompletionSource<ReleaseReply>().Task);
        var dispose = (await client.AcquireAsync(Some.Key)).DisposeAsync().AsTask();
        Clock.Advance(0.9);
        Assert.False(dispose.IsCompleted);

        Clock.Advance(0.1);

        await dispose.Soon();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Release_WhileOtherAttemptsHang_EndsWithTheFirstAnswer(int answered)
    {
        var attempts = new List<TaskCompletionSource<ReleaseReply>>();
        Service.OnRelease = () =>
        {
            attempts.Add(new());
            return new(attempts[^1].Task);
        };
        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(4);

        attempts[answered].SetResult(new(ReleaseOutcome.Released));

        Assert.True(await release.Soon());
        Clock.Advance(60);
        Assert.Equal(4, attempts.Count);
    }

    [Fact]
    public async Task Dispose_AfterACancelledRelease_WaitsForThatRelease()
    {
        var answer = new TaskCompletionSource<ReleaseReply>();
        Service.OnRelease = () => new(answer.Task);
        var handle = Take();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => handle.ReleaseAsync(new CancellationToken(canceled: true)).AsTask());

        var dispose = handle.DisposeAsync().AsTask();

        Assert.False(dispose.IsCompleted);
        answer.SetResult(new ReleaseReply(ReleaseOutcome.Released));
        await dispose.Soon();
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Dispose_ByManyCallersDuringAndAfterARelease_ReturnsToEach()
    {
        var answer = new TaskCompletionSource<ReleaseReply>();
        Service.OnRelease = () => new(answer.Task);
        var (shared, alone) = (Take(), await Client.AcquireAsync("other"));
        Task[] disposals = [.. new[] { shared, shared, shared, alone }.Select(each => each.DisposeAsync().AsTask())];

        answer.SetResult(new ReleaseReply(ReleaseOutcome.Released));

        await Task.WhenAll(disposals).Soon();
        Assert.True(alone.DisposeAsync().AsTask().IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Release_AfterAFrozenProcess_ReportsTheLossBeforeAnyTimerRan()
    {
        var handle = Take();
        Clock.Pause(TimeSpan.FromSeconds(60));

        Assert.False(await handle.ReleaseAsync());
    }

    [Fact]
    public async Task Release_ThatTheStoreHasNotFollowed_WaitsUntilItHas()
    {
        Service.OnRelease = () => new(new ReleaseReply(ReleaseOutcome.Released) { AwaitsStore = true });
        var release = Take().ReleaseAsync().AsTask();
        Assert.False(release.IsCompleted);

        Service.OnRelease = () => new(new ReleaseReply(ReleaseOutcome.Released));
        Clock.Advance(0.05);

        Assert.True(await release.Soon());
        Assert.Equal(2, Service.Releases.Count);
    }

    [Fact]
    public async Task Release_ThatIsAnsweredTwiceOnRetries_ReportsThatTheLockWasHeld()
    {
        var replies = new Queue<ReleaseReply>(
        [
            new(ReleaseOutcome.Unavailable),
            new(ReleaseOutcome.Released) { AwaitsStore = true },
            new(ReleaseOutcome.Released),
        ]);
        Service.OnRelease = () => new(replies.Dequeue());

        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(1);

        Assert.True(await release.Soon());
        Assert.Empty(replies);
    }

    [Fact]
    public async Task Release_ThatIsGivenUp_IsAWarning()
    {
        using var log = new LogLines(LogLevel.Warning);
        using var client = new LockClient(Service, time: Clock, log: new Logger<LockClient>(log));
        Service.OnRelease = () => new(new ReleaseReply(ReleaseOutcome.Unavailable));

        var release = (await client.AcquireAsync(Some.Key)).ReleaseAsync().AsTask();
        Clock.Advance(6);

        Assert.False(await release.Soon());
        Assert.Contains("was not answered", Assert.Single(log.All), StringComparison.Ordinal);
    }

    /// <summary>A lock of DistributedLock's is free once its handle is disposed of, also when the service is
    /// slow.</summary>
    [Fact]
    public async Task Dispose_OfADistributedLock_WaitsForTheAnswer()
    {
        var answer = new TaskCompletionSource<ReleaseReply>();
        Service.OnRelease = () => new(answer.Task);
        var handle = new DistributedLockProvider(Client).CreateLock(Some.Key.Value).Acquire();

        var dispose = handle.DisposeAsync().AsTask();
        Clock.Advance(4);
        Assert.False(dispose.IsCompleted);

        answer.SetResult(new ReleaseReply(ReleaseOutcome.Released));
        await dispose.Soon();
    }

    [Fact]
    public async Task Dispose_OfALockThatWasLost_WaitsForNothing()
    {
        Service.OnRenew = _ => new(new RenewReply(RenewOutcome.Unavailable));
        Service.OnRelease = () => new(new TaskCompletionSource<ReleaseReply>().Task);
        var disposed = Take();
        Clock.Advance(60);

        Assert.True(disposed.DisposeAsync().AsTask().IsCompletedSuccessfully);

        // It may still stand at the service, which its own clock called over.
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Release_RacingARenewal_Wins()
    {
        var gate = new TaskCompletionSource<RenewReply>();
        Service.OnRenew = _ => new(gate.Task);
        var handle = Take();
        var lost = handle.LostToken;
        Clock.Advance(10);
        Assert.True(await handle.ReleaseAsync());

        Inline.Run(() => gate.SetResult(Service.Renewed(TimeSpan.FromSeconds(30))));

        Assert.False(handle.IsHeld);
        Clock.Advance(60);
        Assert.Single(Service.Renewals);
        Assert.False(lost.IsCancellationRequested);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Release_ThatFails_IsTriedWithGrowingPausesAndGivenUp(bool throws)
    {
        Service.OnRelease = () => throws ? throw new IOException("cut") : new(Unavailable);
        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(5);

        Assert.False(await release.Soon());
        var sent = SecondsOf(Service.Releases);
        var shares = Enumerable.Range(0, 6).Select(at => (sent[at + 1] - sent[at]) / Math.ScaleB(0.05, at)).ToArray();
        Assert.All(shares, static share => Assert.InRange(share, 0.49, 1.01));
        Assert.Contains(shares, static share => share < 0.99);
        Assert.InRange(sent[^1], 4.92, 5);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TryAcquire_RefusedAfterAReleaseWasGivenUp_RepeatsTheReleaseAndAsksOnceMore(bool hasOtherHolder)
    {
        await GiveUpAReleaseAsync();
        var isHeld = true;
        Service.OnAcquire = (request, _) => new(isHeld ? new(LockOutcome.Busy) : Service.Granted(request));
        Service.OnRelease = () =>
        {
            isHeld = hasOtherHolder;
            return new(new ReleaseReply(ReleaseOutcome.Released));
        };

        var handle = await Client.TryAcquireAsync(Some.Key).Soon();

        Assert.Equal((hasOtherHolder, 3), (handle is null, Service.Acquires.Count));
    }

    [Fact]
    public async Task TryAcquire_WhileTheRepeatedReleaseHangs_IsRefusedAfterASecond()
    {
        await GiveUpAReleaseAsync();
        Service.OnAcquire = static (_, _) => new(new AcquireReply(LockOutcome.Busy));
        Service.OnRelease = static () => new(new TaskCompletionSource<ReleaseReply>().Task);

        var attempt = Client.TryAcquireAsync(Some.Key).Soon();
        Clock.Advance(1);

        Assert.Null(await attempt);
    }

    /// <summary>Orleans takes 15 s by default to notice that the silo of a lock has crashed.</summary>
    [Fact]
    public async Task Release_AfterItsCallerStoppedWaiting_IsRepeatedUntilItIsAnswered()
    {
        Service.OnRelease = () => new(Unavailable);
        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(15);
        Assert.False(await release.Soon());
        var unanswered = Service.Releases.Count;

        Service.OnRelease = () => new(new ReleaseReply(ReleaseOutcome.Released));
        Clock.Advance(2);
        Assert.Equal(unanswered + 1, Service.Releases.Count);

        Clock.Advance(60);
        Assert.Equal(unanswered + 1, Service.Releases.Count);
    }

    [Theory]
    [InlineData(false, 30)]
    [InlineData(true, 5)]
    public async Task Release_ThatIsNeverAnswered_EndsWithTheLeaseOrTheClient(bool disposesClient, double last)
    {
        Service.OnRelease = () => new(Unavailable);
        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(5);
        await release.Soon();
        if (disposesClient)
        {
            Client.Dispose();
        }

        Clock.Advance(600);

        Assert.InRange(SecondsOf(Service.Releases).Last(), last - 0.08, last);
    }

    [Fact]
    public async Task Release_ThatFailsOnce_SucceedsLater()
    {
        Service.OnRelease = () =>
            new(Service.Releases.Count < 3 ? Unavailable : new ReleaseReply(ReleaseOutcome.Released));
        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(1);
        Assert.True(await release.Soon());
    }

    [Fact]
    public async Task Release_ThatIsNeverAnswered_IsGivenUpAfterTheCleanupTimeout()
    {
        Service.OnRelease = () => new(new TaskCompletionSource<ReleaseReply>().Task);
        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(5.1);
        Assert.False(await release.Soon());
    }

    [Fact]
    public async Task Dispose_NeverThrows()
    {
        Service.OnRelease = () => throw new IOException("cut");
        var dispose = Take().DisposeAsync().AsTask();
        Clock.Advance(60);
        await dispose.Soon();
    }

    [Fact]
    public async Task Release_Cancelled_EndsTheWaitAndGoesOn()
    {
        Service.OnRelease = () =>
            new(Service.Releases.Count < 2 ? Unavailable : new ReleaseReply(ReleaseOutcome.Released));
        using var source = new CancellationTokenSource();
        var release = Take().ReleaseAsync(source.Token).AsTask();
        source.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => release.Soon());
        Clock.Advance(1);
        Assert.Equal(2, Service.Releases.Count);
    }

    [Fact]
    public async Task Release_WhenLostByTheOwnClock_IsStillSent()
    {
        Service.OnRenew = _ => new(new RenewReply(RenewOutcome.Unavailable));
        Service.OnRelease = () => new(new ReleaseReply(ReleaseOutcome.NotHeld, EndReason.Expired));
        var handle = Take();
        Clock.Advance(60);
        Assert.False(await handle.ReleaseAsync());
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Release_WhenTheServiceSaidLost_IsNotSent()
    {
        Service.OnRenew = _ => new(new RenewReply(RenewOutcome.Lost, Reason: EndReason.Revoked));
        var handle = Take();
        Clock.Advance(10);
        Assert.False(await handle.ReleaseAsync());
        Assert.Empty(Service.Releases);
    }

    [Fact]
    public async Task Release_AfterAFrozenProcess_IsTriedOnceMoreAndItsAnswerCounts()
    {
        Service.OnRelease = () =>
            new(Service.Releases.Count < 2 ? Unavailable : new ReleaseReply(ReleaseOutcome.Released));
        var release = Take().ReleaseAsync().AsTask();
        Clock.Pause(TimeSpan.FromSeconds(10));
        Clock.FireDue();
        Assert.True(await release.Soon());
        Assert.Equal([0, 10], SecondsOf(Service.Releases));
    }

    /// <summary>Callbacks that block must not take the threads that other locks are renewed by.</summary>
    [Fact]
    public async Task LostToken_RunsItsCallbacksOnThreadsOfTheirOwn()
    {
        Service.OnRenew = _ => new(new RenewReply(RenewOutcome.Unavailable));
        using var goOn = new ManualResetEventSlim();
        var pooled = new ConcurrentQueue<bool>();
        for (var i = 0; i < 20; i++)
        {
            (await Client.AcquireAsync($"key-{i}")).LostToken.Register(() =>
            {
                pooled.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
                goOn.Wait();
            });
        }

        Clock.Advance(60);

        Assert.True(SpinWait.SpinUntil(() => pooled.Count == 20, TimeSpan.FromSeconds(20)));
        goOn.Set();
        Assert.DoesNotContain(true, pooled);
    }

    private async Task GiveUpAReleaseAsync()
    {
        Service.OnRelease = () => new(Unavailable);
        var release = Take().ReleaseAsync().AsTask();
        Clock.Advance(5);
        Assert.False(await release.Soon());
    }
}
