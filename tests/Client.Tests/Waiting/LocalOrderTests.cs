using LockActors.Actors;
using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>The order among callers of one client, when the lock service does not see all of them.</summary>
public class LocalOrderTests : LocalTestBase
{
    private static readonly AcquireOptions Write = new() { Wait = TimeSpan.FromMinutes(10) };
    private static readonly AcquireOptions Read = Write with { Mode = LockMode.Shared };

    public static TheoryData<AcquireOptions> WithoutHandOff => new(
        Read,
        Write with { Mode = LockMode.Upgradeable },
        Write with { Limit = 3 },
        Write with { Renewal = Renewal.Manual },
        Write with { MinHold = TimeSpan.FromSeconds(1) });

    [Theory]
    [MemberData(nameof(WithoutHandOff))]
    public async Task Caller_ThatTakesNoHandOff_WaitsBehindTheLocalWaiters(AcquireOptions options)
    {
        await ReleaseInOrderAsync(AskAsync(Write), AskAsync(Write), AskAsync(Write), AskAsync(options));
    }

    [Fact]
    public async Task Readers_BetweenWriters_HoldTogetherAndAreNotPassedByAHandOff()
    {
        var (holder, earlier) = (AskAsync(Write), AskAsync(Write));
        var readers = Task.WhenAll(AskAsync(Read), AskAsync(Read));
        var later = AskAsync(Write);

        await (await holder).DisposeAsync();
        await (await earlier.Soon()).DisposeAsync();

        Assert.Same(readers, await Task.WhenAny(readers, later).Soon());
        await Task.WhenAll((await readers).Select(static reader => reader.DisposeAsync().AsTask()));
        await ReleaseInOrderAsync(later);
    }

    [Fact]
    public async Task Reader_ThatAsksJustAfterARelease_WaitsBehindTheNextWriter()
    {
        var holder = await AskAsync(Write);
        var writer = AskAsync(Write);
        Clock.Advance(1);

        await holder.DisposeAsync();

        await ReleaseInOrderAsync(writer, AskAsync(Read));
    }

    [Fact]
    public async Task Reader_ThatHoldsAnotherLock_IsSeenByTheServiceAndStillWaitsBehindTheWriter()
    {
        var (holder, writer) = (AskAsync(Write), AskAsync(Write));
        await using var other = await First.AcquireAsync("other");
        var reader = AskAsync(Read);
        Clock.Advance(0.25);
        await UntilWaitingAsync(Service, 1);

        await ReleaseInOrderAsync(holder, writer, reader);
    }

    [Fact]
    public async Task Reader_BehindAWriterThatIsCancelled_IsServedNext()
    {
        using var cancellation = new CancellationTokenSource();
        var (holder, writer, reader) = (AskAsync(Write), AskAsync(Write, cancellation.Token), AskAsync(Read));

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writer.Soon());
        await ReleaseInOrderAsync(holder, reader);
    }

    [Fact]
    public async Task Reader_BehindAWriter_EndsWithItsTimeoutItsCancellationOrItsClient()
    {
        using var cancellation = new CancellationTokenSource();
        await using var holder = await AskAsync(Write);
        var writer = AskAsync(Write);
        var brief = AskAsync(Read with { Wait = TimeSpan.FromSeconds(3) });
        var (cancelled, patient) = (AskAsync(Read, cancellation.Token), AskAsync(Read));

        Clock.Advance(3);
        await Assert.ThrowsAsync<LockTimeoutException>(() => brief.Soon());
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled.Soon());
        await First.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => writer.Soon());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => patient.Soon());
    }

    [Fact]
    public async Task Reentry_WhileOthersWaitLocally_IsGrantedAtOnce()
    {
        var scoped = Write with { ReentrancyScope = Some.Scope("a") };
        await using var outer = await AskAsync(scoped);
        Task[] others = [AskAsync(Write), AskAsync(Write)];

        await using var inner = await AskAsync(scoped).Soon();

        Assert.Equal(outer.Token, inner.Token);
        Assert.All(others, static other => Assert.False(other.IsCompleted));
    }

    /// <summary>Release 0.5 served any number of such callers, whatever the length of the service's queue.</summary>
    [Theory]
    [InlineData(1024, 5)]
    [InlineData(1, 1)]
    [InlineData(0, 0)]
    public async Task Waiters_WithKeepIdleAndNoHandOffs_QueueAtTheServiceWhileItHasRoom(int maxWaiters, int queued)
    {
        using var service = new LocalLockService(
            new LocalLockOptions { Limits = new() { MaxWaiters = maxWaiters } }, Clock);
        using var client = new LockClient(service, new() { MaxLocalHandoffs = 0 }, Clock);
        var caching = Write with { KeepIdle = TimeSpan.FromSeconds(1) };

        var waits = Enumerable.Range(0, 6).Select(_ => client.AcquireAsync(Some.Key, caching).AsTask()).ToArray();

        Assert.Equal(queued, (await service.GetAsync(Some.Key)).WaiterCount);
        foreach (var (number, wait) in waits.Index())
        {
            await using var handle = await wait.Soon();
            await UntilWaitingAsync(service, Math.Min(queued, 5 - number));
        }
    }

    private static Task UntilWaitingAsync(LocalLockService service, int count) => Poll.UntilAsync(
        async () => (await service.GetAsync(Some.Key)).WaiterCount == count, "waiters", TimeSpan.FromMinutes(1));

    /// <summary>An async method, so that each call is a caller of its own for deadlock detection.</summary>
    private async Task<ILockHandle> AskAsync(AcquireOptions options, CancellationToken cancellationToken = default) =>
        await First.AcquireAsync(Some.Key, options, cancellationToken);

    /// <summary>Each holder keeps the lock for too long to hand it off.</summary>
    private async Task ReleaseInOrderAsync(params Task<ILockHandle>[] waits)
    {
        foreach (var (number, wait) in waits.Index())
        {
            Assert.Same(wait, await Task.WhenAny(waits[number..]).Soon());
            Clock.Advance(0.03);
            Assert.True(await (await wait).ReleaseAsync());
        }
    }
}
