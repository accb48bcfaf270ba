using LockActors.TestKit;

namespace LockActors.Client.Tests;

/// <summary>A client that is disposed of while its locks are wanted, waited for and held.</summary>
public class DisposeTests : HandleTestBase
{
    [Fact]
    public async Task Acquire_AfterDispose_IsRefused()
    {
        await DisposeOfAsync(Client);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => Client.AcquireAsync(Some.Key).Soon());
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await Client.TryAcquireAsync(Some.Key));
        Assert.Empty(Service.Acquires);
    }

    [Fact]
    public async Task LostToken_OfALockHeldAfterDispose_IsCancelledAtTheLocalDeadline()
    {
        var handle = Take();
        var token = handle.LostToken;
        Clock.Advance(15);
        await DisposeOfAsync(Client);
        Clock.Advance(Validity - TimeSpan.FromSeconds(5) - TimeSpan.FromTicks(1));
        Assert.Equal([10], SecondsOf(Service.Renewals));
        Assert.False(token.IsCancellationRequested);
        Clock.Advance(TimeSpan.FromTicks(1));
        Assert.True(token.IsCancellationRequested);
        Assert.Equal(0, Clock.ArmedTimers);
    }

    [Fact]
    public async Task Handle_HeldAfterDispose_CanBeReleased()
    {
        var handle = Take();
        await DisposeOfAsync(Client);
        Assert.True(await handle.ReleaseAsync());
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Acquire_UnderWayAtDispose_EndsAndIsTakenBack()
    {
        var gate = new TaskCompletionSource<AcquireReply>();
        Service.OnAcquire = (_, _) => new(gate.Task);
        var first = Client.AcquireAsync(Some.Key).AsTask();
        var behind = Client.AcquireAsync(Some.Key).AsTask();
        await DisposeOfAsync(Client);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => first.Soon());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => behind.Soon());
        Assert.Equal(Assert.Single(Service.Acquires).Id, Assert.Single(Service.Cancels));
    }

    [Fact]
    public async Task Waiter_BehindAHolderAtDispose_Ends()
    {
        var handle = Take();
        var waiting = Client.AcquireAsync(Some.Key).AsTask();
        await DisposeOfAsync(Client);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting.Soon());
        Assert.True(handle.IsHeld);
        Assert.True(await handle.ReleaseAsync());
        Assert.Single(Service.Releases);
    }

    [Fact]
    public async Task Acquire_ThatWouldTryAgainAfterDispose_Ends()
    {
        Service.OnAcquire = (_, _) => new(new AcquireReply(LockOutcome.Unavailable));
        var acquire = Client.AcquireAsync(Some.Key).AsTask();
        await DisposeOfAsync(Client);
        Clock.Advance(0.1);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => acquire.Soon());
        Assert.Single(Service.Acquires);
    }

    [Fact]
    public async Task Dispose_DisposesOfWhatTheClientOwns()
    {
        var store = new Owned();

        await DisposeOfAsync(new LockClient(Service, time: Clock) { Owned = [store] });

        await store.Disposed.Task.Soon();
    }

    protected virtual Task DisposeOfAsync(LockClient client)
    {
        client.Dispose();
        return Task.CompletedTask;
    }

    private sealed class Owned : IAsyncDisposable
    {
        public TaskCompletionSource Disposed { get; } = new();

        public ValueTask DisposeAsync()
        {
            Disposed.SetResult();
            return default;
        }
    }
}
