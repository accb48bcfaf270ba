using StackExchange.Redis;

namespace LockActors.Redis;

/// <summary>One handler's subscription to a pub/sub channel. It must be disposed even if it has failed, because the
/// client library keeps the handler, and the connection may belong to the application and stay open.</summary>
/// <remarks>No failure is reported, because notifications are only hints: waiters also poll.</remarks>
internal sealed class ChannelSubscription : IDisposable
{
    /// <summary>The client library loses a subscription that begins while the last one of its channel ends. The lock is
    /// static because several stores may share a connection. It is held only while a request is queued.</summary>
    private static readonly Lock Requests = new();

    private readonly RedisChannel _channel;
    private readonly Action<RedisChannel, RedisValue> _handler;

    public ChannelSubscription(
        IConnectionMultiplexer connection, RedisChannel channel, Action<RedisChannel, RedisValue> handler)
    {
        Connection = connection;
        _channel = channel;
        _handler = handler;
        Confirmation = BackgroundWork.Detach(SubscribeAsync);
        BackgroundWork.Watch(Confirmation, Ignore);
    }

    public IConnectionMultiplexer Connection { get; }

    /// <summary>Completes when Redis has confirmed the subscription, and fails if Redis has not.</summary>
    public Task Confirmation { get; }

    /// <summary>Whether Redis has confirmed the subscription, and still has it. After a reconnect, the client library
    /// subscribes only once more, which Redis may refuse.</summary>
    public bool IsActive =>
        Confirmation.IsCompletedSuccessfully && Connection.GetSubscriber().SubscribedEndpoint(_channel) is not null;

    /// <summary>Whether the subscription was never confirmed, or has been lost since.</summary>
    public bool HasFailed => Confirmation.IsCompleted && !IsActive;

    /// <summary>Unsubscribes in the background.</summary>
    public void Dispose() => BackgroundWork.Watch(BackgroundWork.Detach(UnsubscribeAsync), Ignore);

    private static void Ignore(Exception error)
    {
    }

    private static async Task<Exception?> FailureOfAsync(Task request)
    {
        await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return request.Exception?.InnerException;
    }

    /// <summary>An async method, because the client library throws at once behind a proxy without pub/sub.</summary>
    private async Task SubscribeAsync() =>
        await Send(subscriber => subscriber.SubscribeAsync(_channel, _handler)).ConfigureAwait(false);

    /// <summary>Waits for a confirmation first. Without one, the client library only forgets the handler, and a request
    /// that is on its way would leave the channel subscribed for the life of the connection.</summary>
    private async Task UnsubscribeAsync()
    {
        // A request may also be on its way after a timeout, and when the library repeats it on a new connection. No
        // task reports its reply, so it is replaced by a request that can be awaited.
        var mayBePending = await FailureOfAsync(Confirmation).ConfigureAwait(false)
            is null or RedisTimeoutException or RedisConnectionException;
        while (true)
        {
            var subscriber = Connection.GetSubscriber();
            var isConfirmed = subscriber.SubscribedEndpoint(_channel) is not null;
            await Send(it => it.UnsubscribeAsync(_channel, _handler)).ConfigureAwait(false);

            // A connection that opens after the handler is gone repeats nothing.
            if (isConfirmed || !mayBePending || !subscriber.IsConnected(_channel))
            {
                return;
            }

            mayBePending = await FailureOfAsync(SubscribeAsync()).ConfigureAwait(false) is RedisTimeoutException;
        }
    }

    private Task Send(Func<ISubscriber, Task> request)
    {
        lock (Requests)
        {
            return request(Connection.GetSubscriber());
        }
    }
}
