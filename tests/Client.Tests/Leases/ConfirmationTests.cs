using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>A lock is handed to a waiter with a provisional grant of 2 s.</summary>
public sealed class ConfirmationTests : HandleTestBase
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(30);

    private readonly TaskCompletionSource<RenewReply> _answer = new();

    public ConfirmationTests()
    {
        Service.OnAcquire = (request, _) => new(Service.Granted(request, confirmed: Service.Acquires.Count > 1));
        Service.OnConfirm = () => new(_answer.Task);
    }

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Upgradeable)]
    [InlineData(LockMode.Semaphore)]
    public async Task Acquire_OfAProvisionalGrant_ReturnsWithTheWholeValidity(LockMode mode)
    {
        var acquire = Client.AcquireAsync(Some.Key, new() { Mode = mode, Limit = mode == LockMode.Semaphore ? 2 : 0 })
            .AsTask();
        Assert.False(acquire.IsCompleted);

        _answer.SetResult(Service.Renewed(Ttl));

        Assert.Equal(Validity, (await acquire.Soon()).ValidFor);
        Assert.Single(Service.Confirms);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Confirmation_ThatFailsOrHangs_IsRepeatedWhileTheCallerWaits(bool hangs)
    {
        Service.OnConfirm = () => Clock.Now - Start > TimeSpan.FromSeconds(3) ? new(Service.Renewed(Ttl))
            : hangs ? new(_answer.Task)
            : new(new RenewReply(RenewOutcome.Unavailable));
        var acquire = AcquireAsync(waitSeconds: 10);

        Clock.Advance(6);

        Assert.True((await acquire.Soon()).IsHeld);
        Assert.Single(Service.Acquires);
        Assert.Empty(Log.All);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Grant_ThatIsLostOrUnconfirmedForItsTtl_IsReplacedByANewRequest(bool isLost)
    {
        Service.OnConfirm = () => new(new RenewReply(isLost ? RenewOutcome.Lost : RenewOutcome.Unavailable));
        var acquire = AcquireAsync(waitSeconds: 60);

        Clock.Advance(31);

        Assert.True((await acquire.Soon()).IsHeld);
        Assert.Equal((2, isLost ? 0 : 1), (Service.Acquires.Count, Service.Releases.Count));
    }

    /// <summary>A grant that has ended does not show that the lock is taken.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task TryAcquire_WhoseGrantEndsBeforeItsConfirmation_AsksOnceMore(int waitSeconds)
    {
        var acquire = Client.TryAcquireAsync(Some.Key, new() { Wait = TimeSpan.FromSeconds(waitSeconds) }).AsTask();
        Clock.Advance(waitSeconds);

        _answer.SetResult(new(RenewOutcome.Lost));

        Assert.NotNull(await acquire.Soon());
        Assert.Equal(2, Service.Acquires.Count);
    }

    [Fact]
    public async Task TryAcquire_WhoseSecondGrantEndsToo_IsUnavailable()
    {
        Service.OnAcquire = (request, _) => new(Service.Granted(request, confirmed: false));
        _answer.SetResult(new(RenewOutcome.Lost));

        await Assert.ThrowsAsync<LockUnavailableException>(() => Client.TryAcquireAsync(Some.Key).AsTask().Soon());

        Assert.Equal(2, Service.Acquires.Count);
    }

    [Fact]
    public async Task Grant_ThatIsUnconfirmedWhenTheWaitEnds_IsReleasedAndUnavailable()
    {
        var acquire = AcquireAsync(waitSeconds: 10);

        Clock.Advance(10.1);

        await Assert.ThrowsAsync<LockUnavailableException>(() => acquire.Soon());
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Acquire_CancelledDuringTheConfirmation_ReleasesTheGrant()
    {
        using var cancellation = new CancellationTokenSource();
        var acquire = AcquireAsync(waitSeconds: 10, cancellation.Token);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => acquire.Soon());
        Assert.Single(Service.Releases);
    }

    private Task<ILockHandle> AcquireAsync(int waitSeconds, CancellationToken cancellationToken = default) =>
        Client.AcquireAsync(Some.Key, new() { Wait = TimeSpan.FromSeconds(waitSeconds) }, cancellationToken).AsTask();
}
